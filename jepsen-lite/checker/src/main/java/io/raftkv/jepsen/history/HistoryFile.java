package io.raftkv.jepsen.history;

/**
 * A history with the lines of its file, so that errors can name the line of an event.
 *
 * @param name of the file, as the user gave it
 * @param history the events
 * @param lines the line of each event in the file, from 1
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record HistoryFile(String name, History history, int[] lines) {

    /**
     * Creates the error for an event that does not belong to the workload.
     *
     * @param event its place in the history, from 0
     * @param expected what was expected, and what was found
     */
    public HistoryFormatException unsuitable(long event, String expected) {
        return new HistoryFormatException(name, lines[Math.toIntExact(event)], expected);
    }
}
