package io.raftkv.client;

/**
 * Thrown when a watch or a read in pages cannot continue because the cluster was restored from a backup, or the keyspace
 * was removed and added again. Revisions that the client has seen then mean something else, and changes that it has
 * received may be undone. Discard what was read, read the keys again, and start a new watch after that read.
 */
public final class HistoryReplacedException extends RequestRefusedException {
    private static final long serialVersionUID = 1;

    HistoryReplacedException(String evidence, String remedy) {
        super(
                "the cluster or keyspace was restored from a backup or replaced (" + evidence + "); " + remedy,
                "FAILED_PRECONDITION",
                null);
    }

    static String changedId(long before, long now) {
        return "its id was " + Long.toHexString(before) + " and is now " + Long.toHexString(now);
    }
}
