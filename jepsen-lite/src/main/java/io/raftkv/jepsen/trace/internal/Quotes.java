package io.raftkv.jepsen.trace.internal;

import java.util.Locale;

/** Text from a recording, as messages quote it. */
public final class Quotes {

    private static final int LONGEST = 40;

    private Quotes() {}

    public static String shortened(String text) {
        return text.length() > LONGEST ? text.substring(0, LONGEST) + "…" : text;
    }

    /** Escapes the characters that a terminal would obey instead of showing them. */
    public static String printable(String text) {
        var printable = new StringBuilder();
        text.codePoints().forEach(character -> {
            if (Character.isISOControl(character) || Character.getType(character) == Character.FORMAT) {
                printable.append(String.format(Locale.ROOT, "\\u%04x", character));
            } else {
                printable.appendCodePoint(character);
            }
        });
        return printable.toString();
    }
}
