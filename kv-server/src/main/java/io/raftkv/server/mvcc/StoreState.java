package io.raftkv.server.mvcc;

import io.raftkv.raft.core.Invariants;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.server.store.BigEndian;
import io.raftkv.server.store.DamagedStoreException;
import io.raftkv.server.store.ReadView;
import io.raftkv.server.store.Space;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The current state of the store. It is one record in {@link Space#META}. Every batch writes it in the same transaction
 * as the data, so that they match after a crash (known bugs applied-index-apart and revision-goes-back).
 *
 * <p>The record also contains the version of the store's format. Snapshots include it, so a server can check the format
 * of its own data and of data from another member before using it.
 *
 * @param revision the store's revision, 1 for an empty store
 * @param compactedRevision the lowest readable revision, {@link #NEVER_COMPACTED} if all are readable
 * @param appliedIndex index of the last log entry in the store, 0 for none
 * @param format the latest kind of records that the store has ever contained
 * @param authChangedAt index of the log entry that made the last change of users and roles, 0 if there was none
 * @param pendingBump present while a restored store waits for the log entry that raises its revision; the number that the user has
 *     asked to add
 */
public record StoreState(
        long revision,
        long compactedRevision,
        long appliedIndex,
        Format format,
        long authChangedAt,
        OptionalLong pendingBump) {

    /**
     * The kinds of records, in the order in which releases have introduced them. The store records the latest kind that
     * it has ever contained, so that an older release can still use the store if it knows that kind.
     */
    public enum Format {
        /** The first release wrote no number. */
        KEYS(1),
        LEASES(2),
        SESSIONS(3),
        ALARMS(4),
        AUTH(5),
        CATALOG(6),
        KEYSPACE_SETTINGS(7),
        /** An earlier release would open a keyspace to everyone before it has copied its users. */
        COPIED_AUTH(8),

        /** An earlier release would not find the data of a restored keyspace, and would stop shrinking the cluster. */
        RESTORED_KEYSPACES(9),
        /** Long values may be in their {@link EventRecord}s. */
        SEPARATE_VALUES(10);

        private final long version;

        Format(long version) {
            this.version = version;
        }

        static Format of(long version) {
            for (Format format : values()) { // no stream, because this runs for most reads
                if (format.version == version) {
                    return format;
                }
            }
            throw new StorageException.Inaccessible(
                    "the data in directory store, or a snapshot received for it, has format version " + version
                            + ", but this release knows only versions up to " + values().length
                            + ": start the release that wrote it, or a later one");
        }

        public Format atLeast(Format other) {
            return compareTo(other) < 0 ? other : this;
        }
    }

    /** The compacted revision of a store that was never compacted, as in etcd. */
    public static final long NEVER_COMPACTED = -1;

    /** The empty store. */
    public static final StoreState EMPTY = new StoreState(1, NEVER_COMPACTED, 0, Format.KEYS);

    public static final byte[] KEY = "state".getBytes(StandardCharsets.US_ASCII);

    private static final int COMPACTED_AT = Long.BYTES;
    private static final int APPLIED_AT = 2 * Long.BYTES;
    private static final int FORMAT_VERSION_AT = 3 * Long.BYTES;
    private static final int AUTH_CHANGED_AT = 4 * Long.BYTES;
    private static final int PENDING_BUMP_AT = 5 * Long.BYTES;

    /** Added to the format version while a raise is pending, because an earlier release would serve the low revision. */
    private static final long PENDING_RAISE_VERSIONS = 1000;

    /** The state of a store that has never contained users and roles. */
    public StoreState(long revision, long compactedRevision, long appliedIndex, Format format) {
        this(revision, compactedRevision, appliedIndex, format, 0, OptionalLong.empty());
    }

    /** Whether long values are written to their {@link EventRecord}s. */
    public boolean separatesValues() {
        return format.compareTo(Format.SEPARATE_VALUES) >= 0;
    }

    /** The same state, with users and roles that were last changed by this log entry. */
    public StoreState withAuthChangedAt(long index) {
        return index == 0
                ? this
                : new StoreState(
                        revision, compactedRevision, appliedIndex, format.atLeast(Format.AUTH), index, pendingBump);
    }

    /** The same state, with this {@link #pendingBump}. */
    public StoreState withPendingBump(OptionalLong bump) {
        return new StoreState(revision, compactedRevision, appliedIndex, format, authChangedAt, bump);
    }

    /**
     * Reads the state from a view.
     *
     * @throws StorageException if the format is newer than this version supports
     */
    public static StoreState of(ReadView view) {
        return decode(view.get(Space.META, KEY));
    }

    /**
     * Decodes the record; null means an empty store.
     *
     * @throws StorageException if the format is newer than this version supports
     */
    public static StoreState decode(byte @Nullable [] encoded) {
        if (encoded == null) {
            return EMPTY;
        }
        // The first release did not write a format version.
        long version = encoded.length > FORMAT_VERSION_AT
                ? BigEndian.getLong(encoded, FORMAT_VERSION_AT)
                : Format.KEYS.version;
        boolean isPending = version > PENDING_RAISE_VERSIONS && encoded.length > PENDING_BUMP_AT;
        return new StoreState(
                BigEndian.getLong(encoded, 0),
                BigEndian.getLong(encoded, COMPACTED_AT),
                BigEndian.getLong(encoded, APPLIED_AT),
                Format.of(isPending ? version - PENDING_RAISE_VERSIONS : version),
                encoded.length > AUTH_CHANGED_AT ? BigEndian.getLong(encoded, AUTH_CHANGED_AT) : 0,
                isPending ? OptionalLong.of(BigEndian.getLong(encoded, PENDING_BUMP_AT)) : OptionalLong.empty());
    }

    public byte[] encode() {
        if (pendingBump.isPresent()) {
            long version = PENDING_RAISE_VERSIONS + format.version;
            return BigEndian.of(
                    revision, compactedRevision, appliedIndex, version, authChangedAt, pendingBump.getAsLong());
        }
        byte[] encoded = BigEndian.of(revision, compactedRevision, appliedIndex, format.version);
        return authChangedAt == 0 ? encoded : BigEndian.append(encoded, authChangedAt);
    }

    /**
     * Checks the state of a snapshot that is to replace this one. With a wrong index or an older revision, this member
     * would permanently differ from the others.
     */
    public void checkReceived(ReadView received, long lastIncludedIndex) {
        var next = of(received);
        if (next.appliedIndex() != lastIncludedIndex) {
            throw new DamagedStoreException("the snapshot received for entry " + lastIncludedIndex
                    + " contains the entries up to " + next.appliedIndex());
        }
        next.checkNewestEvent(received);
        Invariants.check(
                next.revision() >= revision && next.compactedRevision() >= compactedRevision,
                () -> "a snapshot of " + next + " would undo revisions of " + this);
    }

    /**
     * Every revision above 1 has events, and compaction keeps those of the newest, so the newest event must have the
     * current revision.
     */
    public void checkNewestEvent(ReadView view) {
        try (var revisions = view.cursor(Space.REVISIONS)) {
            long newest = revisions.seekBackward(Revision.encode(Long.MAX_VALUE, Integer.MAX_VALUE))
                    ? Revision.decode(revisions.key()).main()
                    : EMPTY.revision();
            if (newest != revision) {
                throw new DamagedStoreException("the store is damaged: its revision is " + revision
                        + " but its newest event has revision " + newest);
            }
        }
    }
}
