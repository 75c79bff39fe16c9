package io.raftkv.client.ctl.apply;

/** The file does not fit the cluster, so no plan is made. Waiting does not help; the message says what does. */
final class UnfitFileException extends RuntimeException {
    private static final long serialVersionUID = 1;

    UnfitFileException(String message) {
        super(message);
    }
}
