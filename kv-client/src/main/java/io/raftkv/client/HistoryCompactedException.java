package io.raftkv.client;

/**
 * Thrown when a watch cannot continue because a compaction has discarded events that were not delivered yet. Read the
 * keys again, and start a new watch at the revision after that of the read.
 */
public final class HistoryCompactedException extends RequestRefusedException {
    private static final long serialVersionUID = 1;

    private final long compactRevision;

    HistoryCompactedException(long wanted, long compactRevision) {
        super(
                "the watch cannot continue at revision " + wanted
                        + (wanted > compactRevision
                                ? ", a future revision from before a restore or a split brain: the cluster is at revision "
                                : ", because the history was compacted at revision ")
                        + compactRevision,
                "OUT_OF_RANGE",
                null);
        this.compactRevision = compactRevision;
    }

    /** The revision of the last compaction, the earliest at which a read or a watch can start. */
    public long compactRevision() {
        return compactRevision;
    }
}
