package io.raftkv.jepsen.model;

/** An event does not belong to the workload. The exception names the event and what was expected. */
public final class UnsuitableEventException extends Exception {
    private static final long serialVersionUID = 1;

    private final long event;

    /**
     * Creates the exception.
     *
     * @param event place in the history, from 0
     * @param message what was expected, and what was found
     */
    public UnsuitableEventException(long event, String message) {
        super(message);
        this.event = event;
    }

    /** The place of the event in the history, from 0. */
    public long event() {
        return event;
    }

    /** What was expected, and what was found. */
    public String expected() {
        return String.valueOf(getMessage());
    }
}
