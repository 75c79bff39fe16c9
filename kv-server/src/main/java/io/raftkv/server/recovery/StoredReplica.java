package io.raftkv.server.recovery;

import io.raftkv.client.proto.etcdserverpb.AlarmType;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.node.Survivor;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.Identity;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.state.MvccStore;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a stopped server has of one keyspace, in a copy that may be changed.
 *
 * @param dataDir the original
 * @param server the member id of the replica
 * @param store empty if the stored one is damaged
 * @param log null if it cannot be used with this store
 * @param soundLog where the log is, even if it cannot be used with this store; null if it is damaged
 * @param damage why a server could not start this replica; empty if it could
 * @param release closes what only this replica uses
 */
public record StoredReplica(
        Path dataDir,
        long server,
        MvccStore store,
        @Nullable Survivor log,
        @Nullable SoundLog soundLog,
        String damage,
        Runnable release)
        implements AutoCloseable {

    /** What is needed to continue another replica with a log. */
    public record SoundLog(Disk disk, Identity identity, LogPosition lastEntry) {}

    /** One whose log is used with its own store, or not at all. */
    public StoredReplica(
            Path dataDir, long server, MvccStore store, @Nullable Survivor log, String damage, Runnable release) {
        this(dataDir, server, store, log, null, damage, release);
    }

    /** Whether this replica's store has the alarm which says that the data of a replica differs from that of the others. */
    boolean knowsAsCorrupt(StoredReplica replica) {
        return store.alarms().has(replica.server, AlarmType.CORRUPT);
    }

    /** Closes the log, so that it can continue another replica. The result takes the place of this object. */
    StoredReplica withClosedLog() {
        if (log != null) {
            log.close();
        }
        return new StoredReplica(dataDir, server, store, null, soundLog, damage, release);
    }

    /** The index of the last entry that can be recovered. */
    long lastIndex() {
        return log == null ? store.state().appliedIndex() : log.lastEntry().index();
    }

    /** Equal for stores with the same keys and history, leases and users. Reads the entire store. */
    List<?> fingerprint() {
        try {
            return List.of(store.hash(0), store.leases().all(), store.auth().changedAt());
        } catch (KvException impossible) {
            throw new IllegalStateException("the current revision can always be read", impossible);
        }
    }

    @Override
    public void close() {
        try {
            if (log != null) {
                log.close();
            }
        } finally {
            release.run();
        }
    }
}
