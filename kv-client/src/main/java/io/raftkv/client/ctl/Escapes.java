package io.raftkv.client.ctl;

import io.raftkv.client.ctl.format.ControlCharacters;

/**
 * Turns text from users and servers into one line that cannot control a terminal. A part of {@code kvctl}, not of the
 * library's interface.
 */
public final class Escapes {
    private Escapes() {}

    /** The text, with each control character as its bytes, such as {@code \x1b}. */
    public static String of(String text) {
        return ControlCharacters.escape(text);
    }
}
