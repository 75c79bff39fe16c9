/** Judges a changed core only by what any correct Raft must do. */
@Internal
package io.raftkv.raft.scenario.check;

import io.raftkv.common.Internal;
