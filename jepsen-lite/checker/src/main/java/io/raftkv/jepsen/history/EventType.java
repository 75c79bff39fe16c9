package io.raftkv.jepsen.history;

import java.util.Locale;

/** The type of an event, with Jepsen's names. */
public enum EventType {

    /** The operation begins. */
    INVOKE,

    /** The operation took effect at some moment since its invocation. */
    OK,

    /** The operation did not take effect and never will. */
    FAIL,

    /** The outcome is unknown: the operation may have taken effect, may do so at any later time, or never. */
    INFO;

    /** The name as Jepsen writes it, in lower case and without a colon. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
