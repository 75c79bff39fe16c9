package io.raftkv.server.backup.restore;

/** A backup cannot be used. The message is one line for the operator that names the file and the cause. */
public final class BackupException extends Exception {
    private static final long serialVersionUID = 1;

    /** A failure without a cause. */
    public BackupException(String message) {
        super(message);
    }

    /** A failure with its cause. */
    public BackupException(String message, Throwable cause) {
        super(message, cause);
    }
}
