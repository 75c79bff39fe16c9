/** The checks and the fuzzing with which this project tests itself. */
@Internal
package io.raftkv.raft.sim.internal;

import io.raftkv.common.Internal;
