package io.raftkv.jepsen.history;

/** How events are written in a file. */
interface EventFormat {

    /**
     * Reads all events of a text.
     *
     * @param events takes them, and is told the place of each before it is read
     */
    void read(String text, EventReader events) throws MalformedEventException;

    /** Appends one event, without a line end. */
    void write(Event event, StringBuilder to);
}
