package io.raftkv.server.backup.command;

import io.raftkv.client.proto.etcdserverpb.AlarmMember;
import io.raftkv.client.proto.etcdserverpb.AlarmType;
import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.SnapshotMetadata;
import io.raftkv.raft.storage.FileTrouble;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.RaftStorage;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.raft.storage.StorageOptions;
import io.raftkv.server.backup.AuthBuckets;
import io.raftkv.server.backup.Buckets;
import io.raftkv.server.backup.LeaseRecord;
import io.raftkv.server.bbolt.BoltReader;
import io.raftkv.server.bbolt.DamagedFileException;
import io.raftkv.server.config.InitialMember;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.members.ClusterIdentity;
import io.raftkv.server.members.Enrolment;
import io.raftkv.server.mvcc.EtcdEvent.MalformedEventException;
import io.raftkv.server.mvcc.Revision;
import io.raftkv.server.state.RestoredStore;
import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.store.rocksdb.DirectoryTree;
import io.raftkv.server.store.rocksdb.RocksStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Writes the data directory of one member of a new cluster that begins with the data of a snapshot. All members need the
 * same snapshot.
 *
 * <p>The snapshot stands for the first log entry, so a member that is added later receives it from another member. The
 * server refuses a directory that is not complete.
 *
 * @param snapshot the file
 * @param digestPolicy what the digest of the file is needed for
 * @param authPolicy whether to restore the users and roles
 * @param own the member whose directory is written
 * @param members all members of the new cluster
 * @param token distinguishes clusters with the same members
 * @param dataDir the directory, which must not exist or be empty
 * @param addedRevisions how far the revision is raised; if it is, all earlier revisions are compacted
 */
record Restore(
        Path snapshot,
        DigestPolicy digestPolicy,
        AuthPolicy authPolicy,
        InitialMember own,
        List<InitialMember> members,
        String token,
        Path dataDir,
        long addedRevisions) {

    private static final long TERM = 1;
    private static final int REVISION_BYTES = 2 * Long.BYTES + 1;

    /** Whether a snapshot without a matching digest is refused. */
    enum DigestPolicy {
        REQUIRED,
        IGNORED
    }

    /** Whether the new cluster has the users and roles of the old one, and needs them if the old one did. */
    enum AuthPolicy {
        KEPT,
        DROPPED
    }

    /**
     * What was restored.
     *
     * @param revision the revision of the new cluster
     * @param leases the number of leases
     * @param left what was not restored, in words
     */
    record Result(long revision, long leases, List<String> left) {}

    /**
     * Writes the directory. If that fails, it is deleted again.
     *
     * @throws BackupException if the snapshot or the directory cannot be used
     */
    Result run() throws BackupException {
        requireEmpty();
        try (var file = SnapshotFile.open(snapshot)) {
            boolean isChecked = digestPolicy == DigestPolicy.REQUIRED;
            if (isChecked && !file.hasDigest()) {
                throw new BackupException(snapshot + " has no SHA-256 digest at its end: it is incomplete, or a copy of"
                        + " an etcd's database; for a copy, add --skip-hash-check");
            }
            var identity = ClusterIdentity.restored(own, members, token, file.digest(isChecked) + "+" + addedRevisions);
            try {
                var database = file.database();
                var left = listOmitted(database);
                return write(database, identity, left);
            } catch (IOException e) {
                throw file.unusable(e);
            }
        }
    }

    private void requireEmpty() throws BackupException {
        if (!Files.exists(dataDir)) {
            return;
        }
        try (var files = Files.list(dataDir)) {
            if (files.findAny().isPresent()) {
                throw new BackupException("data directory " + dataDir + " is not empty: choose another --data-dir, or"
                        + " move the old data away");
            }
        } catch (IOException e) {
            throw new BackupException("data directory " + dataDir + " cannot be read: " + FileTrouble.reason(e), e);
        }
    }

    /** What is not restored. */
    private List<String> listOmitted(BoltReader database) throws IOException {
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

    private Result write(BoltReader database, ClusterIdentity identity, List<String> left)
            throws IOException, BackupException {
        boolean isComplete = false;
        try {
            Enrolment.restore(dataDir, identity);
            Result result;
            try (var rocks = RocksStore.open(dataDir.resolve("store"))) {
                result = fill(rocks, database, authPolicy, addedRevisions, left);
            }
            beginLog(identity);
            isComplete = true;
            return result;
        } catch (StorageException | StartRefusedException e) {
            throw new BackupException(String.valueOf(e.getMessage()), e);
        } finally {
            if (!isComplete) {
                deleteIncomplete();
            }
        }
    }

    /** Writes the data of a snapshot to an empty store. */
    static Result fill(
            OrderedStore empty, BoltReader database, AuthPolicy authPolicy, long addedRevisions, List<String> left)
            throws IOException {
        var meta = read(database, Buckets.META);
        long finished = revision(meta, Buckets.FINISHED_COMPACTION);
        long compacted = Math.max(finished, revision(meta, Buckets.SCHEDULED_COMPACTION));
        try (var store = new RestoredStore(empty, finished)) {
            if (authPolicy == AuthPolicy.KEPT) {
                store.add(AuthBuckets.read(
                        read(database, Buckets.AUTH),
                        read(database, Buckets.AUTH_USERS),
                        read(database, Buckets.AUTH_ROLES),
                        ClusterIdentity.RESTORED_INDEX));
            }
            long leases = fill(store, database);
            if (addedRevisions > 0) {
                compacted = store.revision() + addedRevisions;
                store.raise(compacted);
            }
            store.finish(compacted, ClusterIdentity.RESTORED_INDEX);
            return new Result(store.revision(), leases, left);
        }
    }

    private static long fill(RestoredStore store, BoltReader database) throws IOException {
        var leases = new long[1];
        database.forEach(Buckets.LEASE, (id, record) -> {
            store.add(LeaseRecord.decode(record, ClusterIdentity.RESTORED_INDEX));
            leases[0]++;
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

    /** A log without entries, which begins after the one that the snapshot stands for. */
    private void beginLog(ClusterIdentity identity) {
        var disk = NioDisk.open(dataDir.resolve("raft"));
        var owner = new Identity(identity.clusterId(), identity.memberId());
        try (var storage = RaftStorage.open(disk, owner, StorageOptions.DEFAULTS)) {
            var first = new LogPosition(ClusterIdentity.RESTORED_INDEX, TERM);
            storage.write(List.of(
                    new Effects.Write.TermAndVote(TERM, 0),
                    new Effects.Write.Reset(new SnapshotMetadata(first, identity.firstConfiguration()))));
            storage.sync();
        }
    }

    private void deleteIncomplete() throws BackupException {
        try (var files = Files.exists(dataDir) ? Files.list(dataDir) : Stream.<Path>empty()) {
            for (var file : files.toList()) {
                DirectoryTree.delete(file);
            }
        } catch (IOException e) {
            throw new BackupException(
                    "restoring failed, and the incomplete data in " + dataDir + " cannot be deleted: "
                            + FileTrouble.reason(e),
                    e);
        }
    }

    /** Reads a bucket with few entries. */
    private static Map<String, byte[]> read(BoltReader database, String bucket) throws IOException {
        var entries = new HashMap<String, byte[]>();
        database.forEach(bucket, (key, value) -> entries.put(new String(key, StandardCharsets.UTF_8), value));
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
