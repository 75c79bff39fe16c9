package io.raftkv.jepsen.trace.internal;

import io.raftkv.jepsen.history.HistoryFormatException;

/** A line of a file, counted from 1. */
public record FileLine(String file, int line) {

    public HistoryFormatException refusal(String problem) {
        return new HistoryFormatException(file, line, Quotes.printable(problem));
    }

    @Override
    public String toString() {
        return file + ":" + line;
    }
}
