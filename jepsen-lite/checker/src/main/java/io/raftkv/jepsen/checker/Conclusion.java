package io.raftkv.jepsen.checker;

import java.util.Collection;
import java.util.Locale;

/** The short form of a verdict. Its text is the same word on the terminal, in files and in reports. */
public enum Conclusion {

    /** Every promise that was checked holds. */
    GOOD,

    /** A promise is broken. */
    VIOLATION,

    /** The check could not reach a verdict. */
    UNKNOWN;

    /**
     * The conclusion of several checks: a violation if there is one, good if all are good, and otherwise unknown, also
     * if there are none.
     */
    public static Conclusion ofAll(Collection<Conclusion> conclusions) {
        if (conclusions.contains(VIOLATION)) {
            return VIOLATION;
        }
        return conclusions.isEmpty() || conclusions.contains(UNKNOWN) ? UNKNOWN : GOOD;
    }

    /**
     * Reads the text that {@link #toString} returns.
     *
     * @throws IllegalArgumentException if the text is none of them; the message lists them
     */
    public static Conclusion parse(String text) {
        for (Conclusion conclusion : values()) {
            if (conclusion.toString().equals(text)) {
                return conclusion;
            }
        }
        throw new IllegalArgumentException("must be good, violation or unknown, but is '" + text + "'");
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
