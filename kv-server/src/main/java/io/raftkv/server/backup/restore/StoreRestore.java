package io.raftkv.server.backup.restore;

import io.raftkv.client.proto.etcdserverpb.AlarmMember;
import io.raftkv.client.proto.etcdserverpb.AlarmType;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.SnapshotMetadata;
import io.raftkv.server.backup.AuthBuckets;
import io.raftkv.server.backup.Buckets;
import io.raftkv.server.backup.LeaseRecord;
import io.raftkv.server.bbolt.BoltReader;
import io.raftkv.server.bbolt.DamagedFileException;
import io.raftkv.server.catalog.Catalog;
import io.raftkv.server.members.ClusterIdentity;
import io.raftkv.server.mvcc.EtcdEvent.MalformedEventException;
import io.raftkv.server.mvcc.Revision;
import io.raftkv.server.permissions.AuthState;
import io.raftkv.server.state.ApplyBatch;
import io.raftkv.server.state.RestoredStore;
import io.raftkv.server.state.StoreLimits;
import io.raftkv.server.store.OrderedStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;

/**
 * Writes the data of a snapshot to an empty store. The snapshot stands for the first log entry, so a member that is added
 * later receives it from another member.
 *
 * @param authPolicy whether to restore the users and roles
 * @param raise when the revision is raised to the {@link RevisionFloor}; all earlier revisions are compacted then
 * @param bump see {@link RevisionFloor#above}
 */
public record StoreRestore(AuthPolicy authPolicy, Raise raise, long bump) {
    private static final long TERM = 1;
    private static final int REVISION_BYTES = 2 * Long.BYTES + 1;

    /** The users and roles are read into memory. */
    private static final int MAX_BUCKET_BYTES = 32 << 20;

    /** Whether the new store has the users and roles of the old one, and needs them if the old one did. */
    public enum AuthPolicy {
        /** Users and roles are restored. */
        KEPT,
        /** Users and roles are left out. */
        DROPPED
    }

    /** When the revision is raised. */
    public enum Raise {
        /** The store keeps the revision and the history of the snapshot. */
        NEVER,
        /** While the store is filled. Other replicas must then be copies of it. */
        NOW,
        /** Through the log of the new cluster, before it serves. Members that are restored separately read different times. */
        AT_FIRST_START
    }

    /**
     * What was restored.
     *
     * @param revision the revision of the new store
     * @param leases the number of leases
     * @param left what was not restored, in words
     */
    public record Result(long revision, long leases, List<String> left) {}

    /** Distinguishes restores that make different stores from the same snapshot. */
    String variant() {
        return "+" + (raise == Raise.NEVER ? "0" : "raise" + bump) + (authPolicy == AuthPolicy.KEPT ? "" : "+open");
    }

    /** Where the log of a restored store begins. */
    public static SnapshotMetadata logStart(Configuration initialMembers) {
        return new SnapshotMetadata(new LogPosition(ClusterIdentity.RESTORED_INDEX, TERM), initialMembers);
    }

    /**
     * Checks the digest of a snapshot that a client has sent, and restores it.
     *
     * @param maxValueBytes the size of the largest entry that is accepted
     * @param users chooses the users and roles of the new store, given those of the snapshot
     * @throws BackupException if the file cannot be used
     */
    public Result fill(OrderedStore empty, Path snapshot, int maxValueBytes, UnaryOperator<AuthState> users)
            throws BackupException {
        try (var file = BackupFile.open(snapshot)) {
            if (!file.hasDigest()) {
                throw new BackupException(
                        snapshot + " has no SHA-256 digest at its end: it is incomplete, or not a snapshot");
            }
            file.digest(true);
            try {
                return fill(empty, file.database(maxValueBytes), Catalog.EMPTY, /* separatesValues= */ false, users);
            } catch (IOException e) {
                throw file.unusable(e);
            }
        }
    }

    /**
     * Restores a database, durably, together with a catalog of keyspaces.
     *
     * @param separatesValues spares a large store the migration
     */
    public Result fill(OrderedStore empty, BoltReader database, Catalog catalog, boolean separatesValues)
            throws IOException {
        return fill(empty, database, catalog, separatesValues, UnaryOperator.identity());
    }

    private Result fill(
            OrderedStore empty,
            BoltReader database,
            Catalog catalog,
            boolean separatesValues,
            UnaryOperator<AuthState> users)
            throws IOException {
        var left = listOmitted(database, authPolicy);
        var meta = read(database, Buckets.META);
        long finished = revision(meta, Buckets.FINISHED_COMPACTION);
        long compacted = Math.max(finished, revision(meta, Buckets.SCHEDULED_COMPACTION));
        try (var store = new RestoredStore(empty, finished)) {
            if (authPolicy == AuthPolicy.KEPT) {
                store.add(users.apply(AuthBuckets.read(
                        read(database, Buckets.AUTH),
                        read(database, Buckets.AUTH_USERS),
                        read(database, Buckets.AUTH_ROLES),
                        ClusterIdentity.RESTORED_INDEX)));
            }
            if (separatesValues) {
                store.separateValues(StoreLimits.DEFAULTS.maxInlineBytes());
            }
            store.add(catalog);
            long leases = fill(store, database);
            if (raise == Raise.NOW) {
                compacted = RevisionFloor.above(store.revision(), bump, Instant.now());
                store.raise(compacted);
            } else if (raise == Raise.AT_FIRST_START) {
                store.raiseLater(bump);
            }
            store.finish(compacted, ClusterIdentity.RESTORED_INDEX);
            return new Result(store.revision(), leases, left);
        }
    }

    private static long fill(RestoredStore store, BoltReader database) throws IOException {
        var leases = new long[1];
        database.forEach(Buckets.LEASE, (id, record) -> {
            store.add(LeaseRecord.decode(record, ClusterIdentity.RESTORED_INDEX));
            if (++leases[0] > ApplyBatch.MAX_LEASES) {
                throw new DamagedFileException(
                        "it has more than " + ApplyBatch.MAX_LEASES + " leases, the limit of a keyspace");
            }
        });
        database.forEach(Buckets.KEY, (key, value) -> {
            try {
                store.add(key, value);
            } catch (MalformedEventException e) {
                throw new DamagedFileException("bucket " + Buckets.KEY + ": " + e.getMessage());
            }
        });
        return leases[0];
    }

    /** Lists the contents of the backup that are not restored. */
    private static List<String> listOmitted(BoltReader database, AuthPolicy authPolicy) throws IOException {
        if (!database.buckets().contains(Buckets.KEY)) {
            throw new DamagedFileException("it has no bucket " + Buckets.KEY);
        }
        var left = new ArrayList<String>();
        int users = read(database, Buckets.AUTH_USERS).size();
        int roles = read(database, Buckets.AUTH_ROLES).size();
        if (authPolicy == AuthPolicy.DROPPED && users + roles > 0) {
            left.add("users (" + users + ") and roles (" + roles
                    + "); everyone who can reach the new cluster can read and" + " write everything");
        }
        database.forEach(Buckets.ALARM, (alarm, nothing) -> {
            if (AlarmMember.parseFrom(alarm).getAlarm() == AlarmType.CORRUPT) {
                left.add("the alarm CORRUPT: the old cluster had found that its members had different data");
            }
        });
        return left;
    }

    /** Reads a bucket with few entries. */
    private static Map<String, byte[]> read(BoltReader database, String bucket) throws IOException {
        var entries = new HashMap<String, byte[]>();
        var bytes = new AtomicLong();
        database.forEach(bucket, (key, value) -> {
            if (bytes.addAndGet(100L + key.length + value.length) > MAX_BUCKET_BYTES) {
                throw new DamagedFileException(
                        "bucket " + bucket + " has more than " + (MAX_BUCKET_BYTES >> 20) + " MiB");
            }
            entries.put(new String(key, StandardCharsets.UTF_8), value);
        });
        return entries;
    }

    /** A revision in the bucket {@code meta}, 0 if it is missing. */
    private static long revision(Map<String, byte[]> meta, String name) throws DamagedFileException {
        byte[] revision = meta.get(name);
        if (revision == null) {
            return 0;
        }
        long main =
                revision.length == REVISION_BYTES ? ByteBuffer.wrap(revision).getLong() : -1;
        if (main < 0 || main > Revision.MAX_MAIN) {
            throw new DamagedFileException(name + " in bucket " + Buckets.META + " is not a revision");
        }
        return main;
    }
}
