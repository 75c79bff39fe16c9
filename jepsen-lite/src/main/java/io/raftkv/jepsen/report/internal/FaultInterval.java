package io.raftkv.jepsen.report.internal;

/**
 * A fault in the history.
 *
 * @param name of the fault
 * @param target what it hit; empty if that is unknown
 * @param from when it started, in the time of {@link PlottedRun}
 * @param to when it ended; the same as {@code from} if it had no duration
 * @param isBlamed whether it belongs to a violation
 */
record FaultInterval(String name, String target, long from, long to, boolean isBlamed) {

    FaultInterval(String name, String target, long from, long to) {
        this(name, target, from, to, false);
    }

    FaultInterval blamed() {
        return new FaultInterval(name, target, from, to, true);
    }

    /** A style of the page, with the mark if it is blamed. */
    String style(String usual) {
        return isBlamed ? usual + " blamed" : usual;
    }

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
