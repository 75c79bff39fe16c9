package io.raftkv.jepsen.run;

import java.util.Locale;
import java.util.stream.Stream;

/** The limits of the servers, the habits of the clients and the pace of the faults in a run. */
public enum Conditions {
    /** The same in every run. */
    USUAL,
    /** Chosen by the seed, because some bugs need small logs, impatient clients or faults in quick succession. */
    DRAWN;

    /**
     * Parses the text that {@link #toString} returns, or {@code random}, which means {@link #DRAWN}.
     *
     * @throws IllegalArgumentException if the text is another one; the message lists all
     */
    public static Conditions parse(String text) {
        return Stream.of(values())
                .filter(conditions -> conditions.toString().equals(text.equals("random") ? "drawn" : text))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException("there are no conditions '" + text + "', only usual, random"));
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
