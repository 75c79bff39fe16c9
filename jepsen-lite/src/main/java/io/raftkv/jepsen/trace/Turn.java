package io.raftkv.jepsen.trace;

import io.raftkv.jepsen.trace.internal.TracedState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A line about a server, with the comments that follow it.
 *
 * @param now the time by the server's clock, in nanoseconds
 * @param step null if the line gives no state, such as one about a crash
 * @param texts the lines for the explorer; the reader adds the comments
 */
record Turn(
        String server,
        double now,
        long term,
        Messages messages,
        @Nullable TracedState step,
        List<String> texts) {

    /**
     * The messages of a step. Equal messages have equal texts.
     *
     * @param received empty if there is none
     * @param mayBeRepeated whether the received message may have been sent before the recording began
     */
    record Messages(String received, boolean mayBeRepeated, List<String> sent) {
        static final Messages NONE = new Messages("", false, List.of());
    }
}
