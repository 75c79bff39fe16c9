/**
 * Prints a scenario while it plays. {@link io.raftkv.raft.scenario.transcript.Transcript} turns its events into lines,
 * with the servers as lifelines on the left and their actions on the right.
 */
@Internal
package io.raftkv.raft.scenario.transcript;

import io.raftkv.common.Internal;
