package io.raftkv.jepsen.lesson;

import io.raftkv.jepsen.checker.Conclusion;
import java.util.List;

/** One step of a scene. All times are nanoseconds since the scene began. */
public sealed interface Step {

    /** The narrator says something. */
    record Said(String text) implements Step {}

    /**
     * A message arrived or was lost.
     *
     * @param sent when it was sent
     * @param ended when it arrived, or would have arrived
     * @param from name of the sender
     * @param to name of the receiver
     * @param text its content
     * @param isLost whether it never arrived
     * @param isInternal whether both ends are servers of one cluster
     */
    record Message(long sent, long ended, String from, String to, String text, boolean isLost, boolean isInternal)
            implements Step {}

    /** Something happened at one process. */
    record Happened(long time, String process, String text) implements Step {}

    /**
     * The network has changed: these processes can reach each other, but none of the others.
     *
     * @param side empty if the partition has ended
     */
    record Partitioned(long time, List<String> side) implements Step {}

    /** The reader is asked to predict what happens next. A {@link TurnedOut} follows in the same scene. */
    record Asked(String question, List<String> options) implements Step {}

    /**
     * The answer to the latest question.
     *
     * @param option the place of the right option, from 0
     * @param because the reason
     */
    record TurnedOut(int option, String because) implements Step {}

    /** A table of figures that were measured in this scene. */
    record Measured(List<String> head, List<List<String>> rows) implements Step {}

    /** A checker has judged what the clients saw. */
    record Judged(String check, Conclusion conclusion, String explanation) implements Step {}

    /**
     * The code that has just run contains a bug, which the reader is asked to find.
     *
     * @param code the code
     * @param line the place of the wrong line, from 0
     * @param because what is wrong with it
     */
    record Mistaken(Excerpt code, int line, String because) implements Step {}
}
