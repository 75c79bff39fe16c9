package io.raftkv.client.ctl;

/** Words of the commands that {@code kvctl} suggests, in a form that can be pasted into a POSIX shell. */
final class ShellWords {
    private ShellWords() {}

    /** An option with its value, after a space. */
    static String option(String name, Object value) {
        String text = value.toString();
        return " " + name + "=" + (text.matches("[\\w.,:/@-]*") ? text : quoted(text));
    }

    static String quoted(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }
}
