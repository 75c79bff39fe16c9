package io.raftkv.jepsen.lesson.show;

/** Asks the reader of a lesson for a prediction. */
@FunctionalInterface
public interface Guesses {

    /** For output that nobody answers, such as a file. */
    Guesses NONE = prompt -> "";

    /**
     * Returns what the reader has typed; empty if the reader wants to continue without a prediction.
     *
     * @param prompt says what to type
     */
    String ask(String prompt);
}
