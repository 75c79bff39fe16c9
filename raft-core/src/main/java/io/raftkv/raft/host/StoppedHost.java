package io.raftkv.raft.host;

import io.raftkv.raft.core.SnapshotMetadata;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.Replica;
import io.raftkv.raft.storage.StorageException;
import java.io.IOException;
import java.util.List;

/**
 * The directory of a {@link RaftHost} that does not run, for recovery and restore. The caller must make sure that no host
 * uses it meanwhile.
 */
public final class StoppedHost {
    private final ReplicaDirectories directories;
    private final long host;

    /** Reads nothing yet. */
    public StoppedHost(Disk disk, long clusterId, long host) {
        this.directories = new ReplicaDirectories(disk, clusterId);
        this.host = host;
    }

    /**
     * Moves the entries of the journal to the logs of the replicas, as a host does when it opens. Creates the journal of
     * an empty directory.
     *
     * @throws StorageException if the journal is damaged or belongs to another host
     */
    public void settleJournal() throws IOException {
        directories.openJournal(host, ReplicaDirectories.WITHOUT_PREALLOCATION).close();
    }

    /** See {@link RaftHost#replicas}. */
    public List<Replica> replicas() throws IOException {
        return directories.list();
    }

    /** The same for a directory whose owner is unknown. */
    public static List<Replica> replicasIn(Disk disk) throws IOException {
        return new ReplicaDirectories(disk, 0).list();
    }

    /** See {@link RaftHost#has}. */
    public boolean has(Replica replica) throws IOException {
        return directories.has(replica);
    }

    /** The directory of a replica. Its log is complete only after {@link #settleJournal}. */
    public Disk diskOf(Replica replica) {
        return directories.diskOf(replica);
    }

    /** Like {@link RaftHost#create(Replica, SnapshotMetadata)}. Must follow {@link #settleJournal}. */
    public void create(Replica replica, SnapshotMetadata start) throws IOException {
        directories.create(replica, start);
    }
}
