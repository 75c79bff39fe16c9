package io.raftkv.jepsen.history;

import java.io.IOException;

/** A file is not a history. The exception names the file, the line, what was expected there, and what was found. */
public final class HistoryFormatException extends IOException {
    private static final long serialVersionUID = 1;

    private final int line;

    /**
     * Creates the exception with the message {@code FILE:LINE: expected ...}.
     *
     * @param file as the user named it
     * @param line from 1
     * @param expected what was expected, and what was found
     */
    public HistoryFormatException(String file, int line, String expected) {
        super(file + ":" + line + ": " + expected);
        this.line = line;
    }

    /** The line of the error, from 1. */
    public int line() {
        return line;
    }
}
