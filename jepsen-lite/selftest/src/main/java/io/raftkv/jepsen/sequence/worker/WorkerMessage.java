package io.raftkv.jepsen.sequence.worker;

import com.google.gson.Gson;

/**
 * One line of JSON from the {@link WorkerMain} to the tester.
 *
 * @param nanos virtual time since the start of the sequence
 */
record WorkerMessage(MessageType type, long nanos, String text) {

    private static final Gson JSON = new Gson();

    enum MessageType {
        BEGUN,
        ENDED,
        NOTE,
        /** The sequence is over, and the worker takes another one. After the types below, it is gone. */
        PASSED,
        WRONG,
        /** A wait has timed out. */
        LATE,
        /** The sequence could not be carried out. */
        IMPOSSIBLE,
        /** The process has ended without a word. */
        EXITED
    }

    /** Any other output, such as that of a JVM that crashes, becomes a note. */
    static WorkerMessage parse(String line) {
        return line.startsWith("{\"") && line.endsWith("}")
                ? JSON.fromJson(line, WorkerMessage.class)
                : new WorkerMessage(MessageType.NOTE, 0, line);
    }

    String line() {
        return JSON.toJson(this);
    }
}
