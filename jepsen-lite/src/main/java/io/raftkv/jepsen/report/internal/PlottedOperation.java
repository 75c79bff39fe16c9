package io.raftkv.jepsen.report.internal;

import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.Operation;

/**
 * An operation with its place in the drawings. Unlike the operation itself, a call with an unknown outcome ends when
 * its client learned that.
 *
 * @param begunAt place of its invocation in the history
 * @param endedAt place of its completion; the number of events if there is none
 * @param from when it began, in the time of {@link PlottedRun}
 * @param to when it ended; the end of the run if it did not
 */
record PlottedOperation(Operation operation, int begunAt, int endedAt, long from, long to) {

    EventType outcome() {
        return operation.outcome();
    }

    int process() {
        return operation.invocation().process();
    }

    boolean hasEnded() {
        return operation.completion() != null;
    }
}
