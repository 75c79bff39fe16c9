package io.raftkv.client;

import org.jspecify.annotations.Nullable;

/**
 * A write was sent but no response arrived. It may have taken effect, may still do so, or may never. Sending it again
 * can execute it twice, so read first, or write with a {@link Txn} that compares.
 */
public final class OutcomeUnknownException extends KvException {
    private static final long serialVersionUID = 1;

    private final boolean hasHappened;

    OutcomeUnknownException(String message, String code, @Nullable Throwable cause) {
        this(message, code, cause, false);
    }

    OutcomeUnknownException(String message, String code, @Nullable Throwable cause, boolean hasHappened) {
        super(message, code, cause);
        this.hasHappened = hasHappened;
    }

    /**
     * Whether the write certainly took effect. In that case, its result was too large to send, or a physical
     * compaction could not free the disk space.
     */
    public boolean hasHappened() {
        return hasHappened;
    }
}
