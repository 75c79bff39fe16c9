package io.raftkv.jepsen.report.internal;

/**
 * A fault in the history.
 *
 * @param name of the fault
 * @param target what it hit; empty if that is unknown
 * @param from when it started, in the time of {@link PlottedRun}
 * @param to when it ended; the same as {@code from} if it had no duration
 */
record FaultInterval(String name, String target, long from, long to) {

    String label() {
        return target.isEmpty() ? name : name + " " + target;
    }

    boolean isMoment() {
        return from == to;
    }

    boolean overlaps(long begin, long end) {
        return isMoment() ? from >= begin && from <= end : from < end && to > begin;
    }
}
