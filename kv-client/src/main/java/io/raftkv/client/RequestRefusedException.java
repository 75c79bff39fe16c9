package io.raftkv.client;

import org.jspecify.annotations.Nullable;

/**
 * The server refused the request. It had no effect, and would be refused again unchanged. The message is the server's.
 */
public sealed class RequestRefusedException extends KvException
        permits HistoryCompactedException, HistoryReplacedException {
    private static final long serialVersionUID = 1;

    RequestRefusedException(String message, String code, @Nullable Throwable cause) {
        super(message, code, cause);
    }

    /** Whether a read asked for a revision that a compaction has discarded. */
    final boolean isCompactedRevision() {
        return getMessage().endsWith("required revision has been compacted");
    }

    /** Whether a read asked for a revision that the member has not reached. */
    final boolean isFutureRevision() {
        return getMessage().endsWith("required revision is a future revision");
    }
}
