/** The command {@code bin/scenario}. */
@Internal
package io.raftkv.raft.scenario.command;

import io.raftkv.common.Internal;
