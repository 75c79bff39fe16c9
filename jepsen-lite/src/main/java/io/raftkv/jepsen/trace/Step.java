package io.raftkv.jepsen.trace;

/**
 * The state of a server after a step, as far as the guarantees depend on it.
 *
 * @param isStart whether the server, or another of its files, begins here, so that the previous line may be a later one
 */
record Step(Place place, String server, long term, boolean isLeader, long commitIndex, Log log, boolean isStart) {}
