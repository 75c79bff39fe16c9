package io.raftkv.raft.host;

import io.raftkv.raft.core.SnapshotMetadata;
import io.raftkv.raft.internal.storage.JournaledLog;
import io.raftkv.raft.internal.storage.RaftStorage;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.Journal;
import io.raftkv.raft.storage.Replica;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.raft.storage.StorageOptions;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The directories of a host's replicas. */
record ReplicaDirectories(Disk disk, long clusterId) {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaDirectories.class);

    static final StorageOptions WITHOUT_PREALLOCATION = new StorageOptions(StorageOptions.DEFAULTS.segmentBytes(), 1);

    private static final String PARENT = "replicas";
    private static final Pattern NAME = Pattern.compile("([1-9a-f][0-9a-f]{0,15})-([1-9a-f][0-9a-f]{0,15})");

    /** All replicas with a directory, complete or not. */
    List<Replica> list() throws IOException {
        var replicas = new ArrayList<Replica>();
        for (String name : disk.list(PARENT)) {
            var ids = NAME.matcher(name);
            if (ids.matches()) {
                replicas.add(new Replica(
                        Long.parseUnsignedLong(ids.group(1), 16), Long.parseUnsignedLong(ids.group(2), 16)));
            }
        }
        return replicas;
    }

    Disk diskOf(Replica replica) {
        return disk.within(pathOf(replica));
    }

    /** See {@link Disk#within(String, Supplier)}. */
    Disk diskOf(Replica replica, Supplier<AutoCloseable> locking) {
        return disk.within(pathOf(replica), locking);
    }

    boolean has(Replica replica) throws IOException {
        return JournaledLog.exists(diskOf(replica));
    }

    void create(Replica replica, SnapshotMetadata start) throws IOException {
        if (!has(replica)) {
            deleteTree(pathOf(replica));
            disk.createDirectory(pathOf(replica));
            JournaledLog.create(diskOf(replica), clusterId, replica, start);
        }
    }

    void delete(Replica replica) throws IOException {
        JournaledLog.giveUp(diskOf(replica));
        deleteTree(pathOf(replica));
    }

    private void deleteTree(String path) throws IOException {
        try {
            disk.delete(path); // first, because listing a symbolic link would list the directory that it points to
        } catch (DirectoryNotEmptyException real) {
            // Its content must go first.
        }
        for (String name : disk.list(path)) {
            deleteTree(path + "/" + name);
        }
        disk.delete(path);
    }

    /** Opens the journal, after copying its batches to the logs that have lost them. */
    Journal openJournal(long host, StorageOptions options) throws IOException {
        if (!Journal.exists(disk) && !list().isEmpty()) {
            throw StorageException.lostData("data directory " + disk.describe()
                    + " has replicas but no journal, which may have had their latest entries");
        }
        return Journal.open(disk, new Identity(clusterId, host), options, this::recover);
    }

    private void recover(List<Journal.Batch> batches) throws IOException {
        var byReplica = batches.stream()
                .collect(Collectors.groupingBy(Journal.Batch::replica, LinkedHashMap::new, Collectors.toList()));
        for (var its : byReplica.entrySet()) {
            var replica = its.getKey();
            boolean isRecovered = has(replica) && tolerateDamage(replica, () -> recover(replica, its.getValue()));
            if (!isRecovered && (has(replica) || JournaledLog.isSalvaged(diskOf(replica)))) {
                tolerateDamage(
                        replica,
                        () -> JournaledLog.salvage(
                                diskOf(replica), identityOf(replica), WITHOUT_PREALLOCATION, its.getValue()));
            }
        }
    }

    private void recover(Replica replica, List<Journal.Batch> batches) {
        try (var storage = RaftStorage.open(diskOf(replica), identityOf(replica), WITHOUT_PREALLOCATION)) {
            JournaledLog.open(diskOf(replica), storage).recover(batches);
        }
    }

    @FunctionalInterface
    private interface Work {
        void run() throws IOException;
    }

    /** Returns false if the work has found the replica damaged. */
    private static boolean tolerateDamage(Replica replica, Work work) throws IOException {
        try {
            work.run();
            return true;
        } catch (StorageException e) {
            if (!e.isLostData()) {
                throw e;
            }
            LOG.warn(
                    "giving up a damaged replica, which must be replaced; the others go on replica={} cause={}",
                    replica,
                    e.getMessage());
            return false;
        }
    }

    private Identity identityOf(Replica replica) {
        return new Identity(clusterId, replica.server());
    }

    private static String pathOf(Replica replica) {
        return PARENT + "/" + replica;
    }
}
