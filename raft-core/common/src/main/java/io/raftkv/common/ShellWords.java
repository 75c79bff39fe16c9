package io.raftkv.common;

/** Words of suggested commands, in a form that can be pasted into a POSIX shell. */
public final class ShellWords {
    private ShellWords() {}

    /** The text as one word, in quotation marks only if it needs them. */
    public static String of(String text) {
        return text.matches("[\\w./+,:@%=-]+") ? text : quoted(text);
    }

    /** The text as one word, always in quotation marks. */
    public static String quoted(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }

    /** An option with its value, after a space. */
    public static String option(String name, Object value) {
        return " " + name + "=" + of(value.toString());
    }
}
