package io.raftkv.client;

/** Lets the tests of other packages fail like a client. */
public final class LostAnswer {
    private LostAnswer() {}

    /** The failure of a write that was sent, and has timed out. */
    public static OutcomeUnknownException ofWrite() {
        return new OutcomeUnknownException("no answer", "DEADLINE_EXCEEDED", null);
    }
}
