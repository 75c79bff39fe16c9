/**
 * Checks the guarantees of the Raft paper's Figure 3 on a recording of any implementation: {@link
 * io.raftkv.jepsen.trace.RaftTrace}. {@code raft-core/docs/recordings.md} describes the format.
 */
package io.raftkv.jepsen.trace;
