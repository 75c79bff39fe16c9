package io.raftkv.server.backup.restore;

import io.raftkv.client.internal.BackupCatalog;
import io.raftkv.raft.host.StoppedHost;
import io.raftkv.raft.internal.storage.DiskBudget;
import io.raftkv.raft.internal.storage.FileTrouble;
import io.raftkv.raft.internal.storage.RaftStorage;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.Replica;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.raft.storage.StorageOptions;
import io.raftkv.server.catalog.Assignment;
import io.raftkv.server.catalog.Catalog;
import io.raftkv.server.catalog.CatalogException;
import io.raftkv.server.catalog.Changes;
import io.raftkv.server.catalog.Keyspace;
import io.raftkv.server.config.InitialMember;
import io.raftkv.server.members.Bootstrap;
import io.raftkv.server.members.ClusterIdentity;
import io.raftkv.server.members.DataParts;
import io.raftkv.server.proto.CatalogChange;
import io.raftkv.server.state.StoreLimits;
import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.store.rocksdb.RocksStore;
import io.raftkv.server.store.rocksdb.SharedRocks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Writes the data directory of one member of a new cluster that begins with the data of a snapshot, or with all keyspaces
 * of a backup. All members need the same one: each derives the same cluster id and the same places of the replicas from it.
 *
 * @param source a snapshot, or the directory of a backup
 * @param digestPolicy what the digests of the files are needed for
 * @param store how to restore the first keyspace. The others always keep their users
 * @param own the member whose directory is written
 * @param members all members of the new cluster
 * @param token distinguishes clusters with the same members
 * @param dataDir the directory, which must be missing, empty or incomplete
 * @param progress receives a line before each keyspace besides the first, and regularly during long work
 */
public record Restore(
        Path source,
        DigestPolicy digestPolicy,
        StoreRestore store,
        InitialMember own,
        List<InitialMember> members,
        String token,
        Path dataDir,
        Consumer<String> progress) {

    /** Whether a snapshot without a matching digest is refused. */
    public enum DigestPolicy {
        /** The file is refused. */
        REQUIRED,
        /** The file is restored. */
        IGNORED
    }

    /**
     * What was restored.
     *
     * @param first the result for the first keyspace
     * @param notes sentences about the other keyspaces
     * @param missing the keyspaces that were not restored, for lack of data
     */
    public record Result(
            ClusterIdentity identity, StoreRestore.Result first, List<String> notes, List<String> missing) {}

    /**
     * Writes the directory. If that fails, it is deleted again.
     *
     * @throws BackupException if the source or the directory cannot be used
     */
    public Result run() throws BackupException {
        long availableBytes = availableBytes();
        return NewDirectory.write(dataDir, () -> {
            try {
                DiskBudget.of(dataDir).require("the restore", 0);
                return writeParts();
            } catch (StorageException.NoSpace full) {
                // Only the attempt shows how well the data compress. The member must then have room for puts.
                long neededBytes = Math.max(DataParts.sizeOf(source, any -> true), availableBytes)
                        + StorageOptions.DEFAULTS.reserveBytes() / 2 * 3;
                throw new BackupException(
                        "the new data directory needs up to " + (neededBytes >> 20)
                                + " MiB, but the disk of " + dataDir + " has " + (availableBytes >> 20)
                                + " MiB left. Free some space, or choose another disk",
                        full);
            }
        });
    }

    private long availableBytes() throws BackupException {
        try {
            return DiskBudget.of(dataDir).availableBytes();
        } catch (StorageException e) {
            throw new BackupException(String.valueOf(e.getMessage()), e);
        }
    }

    private Result writeParts() throws BackupException, IOException {
        if (!Files.isDirectory(source)) {
            return write(source, List.of(), digest(source));
        }
        var listed = catalogOf(source).keyspaces();
        var first = listed.stream()
                .filter(each -> each.name().equals(BackupCatalog.FIRST) && each.state() != BackupCatalog.State.MISSING)
                .findFirst()
                .orElseThrow(
                        () -> new BackupException("the backup " + source + " lacks the keyspace default; restore its"
                                + " other keyspaces into a running cluster with 'kvctl keyspace restore'"));
        var data = new StringBuilder();
        for (var each : listed) {
            if (each.state() != BackupCatalog.State.MISSING) {
                String digest = digest(each.fileIn(source));
                if (digestPolicy == DigestPolicy.REQUIRED) {
                    requireListed(source, each, digest);
                }
                data.append(List.of(each.name(), each.replicas(), each.quotaBytes(), each.rate(), digest));
            }
        }
        return write(first.fileIn(source), listed, data.toString());
    }

    /**
     * The list of the keyspaces in a backup.
     *
     * @throws BackupException if the directory is not a complete backup
     */
    public static BackupCatalog catalogOf(Path backup) throws BackupException {
        var file = backup.resolve(BackupCatalog.FILE);
        try {
            return BackupCatalog.readFrom(backup);
        } catch (NoSuchFileException missing) {
            throw new BackupException(
                    backup + " is a directory, not a snapshot or a complete backup: it has no " + BackupCatalog.FILE,
                    missing);
        } catch (IOException e) {
            throw new BackupException(file + " cannot be read: " + FileTrouble.reason(e), e);
        } catch (IllegalArgumentException invalid) {
            throw new BackupException(file + " cannot be used: " + invalid.getMessage(), invalid);
        }
    }

    /** Refuses a snapshot that was not saved together with the rest of a backup. */
    public static void requireListed(Path backup, BackupCatalog.Entry keyspace, String digest) throws BackupException {
        if (!digest.equals(keyspace.sha256())) {
            throw new BackupException(keyspace.fileIn(backup) + " is not the snapshot that " + BackupCatalog.FILE
                    + " lists; copy the whole backup again");
        }
    }

    private String digest(Path snapshot) throws BackupException {
        try (var file = BackupFile.open(snapshot, progress)) {
            boolean isChecked = digestPolicy == DigestPolicy.REQUIRED;
            if (isChecked && !file.hasDigest()) {
                throw new BackupException(snapshot + " has no SHA-256 digest at its end: it is incomplete, or a copy of"
                        + " an etcd's database; for a copy, add --skip-hash-check");
            }
            return file.digest(isChecked);
        }
    }

    private Result write(Path first, List<BackupCatalog.Entry> listed, String data)
            throws BackupException, IOException {
        var identity = ClusterIdentity.restored(own, members, token, data + store.variant());
        var catalog = place(listed, identity);
        Bootstrap.restore(dataDir, identity);
        StoreRestore.Result result;
        try (var rocks = RocksStore.open(dataDir.resolve("store"))) {
            result = fill(rocks, first, store, catalog);
        }
        writeReplicas(listed, catalog, identity);
        RaftStorage.bootstrap(
                NioDisk.open(dataDir.resolve("raft")),
                new Identity(identity.clusterId(), identity.memberId()),
                StoreRestore.logStart(identity.firstConfiguration()));
        return new Result(
                identity, result, notes(listed, catalog), BackupCatalog.names(listed, BackupCatalog.State.MISSING));
    }

    /** Deals the replicas out to the members in turn. The controller later adds missing ones, and separates failure domains. */
    private Catalog place(List<BackupCatalog.Entry> listed, ClusterIdentity identity) throws BackupException {
        var catalog = Catalog.EMPTY;
        var machines = new ArrayList<>(identity.addresses().keySet());
        for (var each : listed) {
            if (each.name().equals(BackupCatalog.FIRST) || each.state() == BackupCatalog.State.MISSING) {
                continue;
            }
            var initialMembers = machines.subList(0, Math.clamp(each.replicas(), 1, machines.size()));
            var change = Changes.restore(each.name(), each.replicas(), each.quotaBytes(), each.rate(), initialMembers);
            try {
                catalog = catalog.after(
                        CatalogChange.newBuilder().setRestore(change).build());
            } catch (CatalogException invalid) {
                throw new BackupException(
                        source.resolve(BackupCatalog.FILE) + ", keyspace " + each.name() + ": " + invalid.getMessage(),
                        invalid);
            }
            Collections.rotate(machines, -1);
        }
        return catalog;
    }

    private void writeReplicas(List<BackupCatalog.Entry> listed, Catalog catalog, ClusterIdentity identity)
            throws IOException, BackupException {
        if (!catalog.isUsed()) {
            return;
        }
        var withUsers = new StoreRestore(StoreRestore.AuthPolicy.KEPT, store.raise(), store.bump());
        var host = new StoppedHost(
                NioDisk.open(dataDir.resolve("keyspaces/raft")), identity.clusterId(), identity.memberId());
        host.settleJournal();
        try (var rocks = SharedRocks.open(dataDir.resolve("keyspaces/store"))) {
            for (var each : listed) {
                Keyspace keyspace = catalog.named(each.name());
                Assignment here = keyspace == null ? null : keyspace.replicaOn(identity.memberId());
                if (keyspace != null && here != null) {
                    progress.accept(each.name() + ": restoring");
                    try (var empty = rocks.store(here.server())) {
                        fill(empty, each.fileIn(source), withUsers, Catalog.EMPTY);
                    }
                    host.create(
                            new Replica(keyspace.group(), here.server()),
                            StoreRestore.logStart(keyspace.firstConfiguration()));
                }
            }
        }
    }

    private StoreRestore.Result fill(OrderedStore empty, Path snapshot, StoreRestore how, Catalog catalog)
            throws BackupException {
        try (var file = BackupFile.open(snapshot, progress)) {
            try {
                boolean isLarge = file.databaseBytes() >= StoreLimits.DEFAULTS.largeStoreBytes();
                return how.fill(empty, file.database(), catalog, isLarge);
            } catch (IOException e) {
                throw file.unusable(e);
            }
        }
    }

    private static List<String> notes(List<BackupCatalog.Entry> listed, Catalog catalog) {
        var notes = new ArrayList<String>();
        if (catalog.isUsed()) {
            notes.add("restored further keyspaces: "
                    + catalog.keyspaces().stream().map(Keyspace::name).collect(Collectors.joining(", ")));
        }
        var stale = BackupCatalog.names(listed, BackupCatalog.State.STALE);
        if (!stale.isEmpty()) {
            notes.add("WARNING: saved without a majority, so the latest writes may be missing in: "
                    + String.join(", ", stale));
        }
        return notes;
    }
}
