package io.raftkv.jepsen.trace.internal;

/**
 * The state of a server after a step, as far as the guarantees depend on it.
 *
 * @param isStart whether the server starts or begins another file here, so that this step need not follow its previous line
 */
public record TracedState(
        FileLine place, String server, long term, boolean isLeader, long commitIndex, TracedLog log, boolean isStart) {}
