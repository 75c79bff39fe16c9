package io.raftkv.server.backup.command;

/** A backup cannot be used. The message is one line for the operator that names the file and the cause. */
public final class BackupException extends Exception {
    private static final long serialVersionUID = 1;

    BackupException(String message) {
        super(message);
    }

    BackupException(String message, Throwable cause) {
        super(message, cause);
    }
}
