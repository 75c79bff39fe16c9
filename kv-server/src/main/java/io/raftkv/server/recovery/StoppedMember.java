package io.raftkv.server.recovery;

import io.raftkv.raft.host.StoppedHost;
import io.raftkv.raft.internal.storage.DiskBudget;
import io.raftkv.raft.internal.storage.MarkerFile;
import io.raftkv.raft.internal.storage.RaftStorage;
import io.raftkv.raft.node.Survivor;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.Replica;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.server.catalog.Keyspace;
import io.raftkv.server.members.ClusterIdentity;
import io.raftkv.server.members.DataParts;
import io.raftkv.server.members.StoredIdentity;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.mvcc.StoreState;
import io.raftkv.server.state.KvStateMachine;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.state.StoreLimits;
import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.store.rocksdb.DirectoryTree;
import io.raftkv.server.store.rocksdb.RocksStore;
import io.raftkv.server.store.rocksdb.SharedRocks;
import io.raftkv.server.store.rocksdb.StoppedStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The data directory of a server that is not running. Opening a log or a store writes to it, so this works on a copy. The
 * tables of the stores are only linked, because RocksDB never changes them. For use by one thread.
 *
 * <p>Damage is reported with the replica that it concerns. Any other failure says nothing about the data, and is thrown.
 */
public final class StoppedMember implements AutoCloseable {
    private static final StoreLimits WITHOUT_CACHES = StoreLimits.DEFAULTS.withCaches(64 << 10, 64 << 10);

    private final Path original;
    private final Path copy;
    private final ClusterIdentity owner;
    private final List<String> sharedDamage = new ArrayList<>();
    private @Nullable StoppedHost host;
    private @Nullable SharedRocks stores;

    private StoppedMember(Path original, Path copy, ClusterIdentity owner) {
        this.original = original;
        this.copy = copy;
        this.owner = owner;
    }

    /**
     * Copies a directory. Call {@link #requireStopped} first.
     *
     * @param scratch gets a directory for the copy, until this object is closed
     */
    public static StoppedMember open(Path dataDir, ClusterIdentity owner, Path scratch) throws IOException {
        try {
            DiskBudget.of(scratch).require("a copy of the logs of " + dataDir, sizeOf(dataDir, file -> !isTable(file)));
        } catch (StorageException.NoSpace full) {
            throw new IOException(full.getMessage(), full);
        }
        var member = new StoppedMember(
                dataDir, Files.createTempDirectory(scratch, "kvutl-").toRealPath(), owner);
        try {
            for (String part : DataParts.ALL) {
                copy(dataDir.resolve(part), member.copy.resolve(part));
            }
            member.openKeyspaces();
            return member;
        } catch (IOException | RuntimeException e) {
            member.close();
            throw e;
        }
    }

    /** The size of some of a server's files. */
    static long sizeOf(Path dataDir, Predicate<Path> isCounted) throws IOException {
        long bytes = 0;
        for (String part : DataParts.ALL) {
            bytes += DataParts.sizeOf(dataDir.resolve(part), isCounted);
        }
        return bytes;
    }

    /**
     * Checks what would otherwise look like damage.
     *
     * @throws IOException if a server uses the directory, or this user may not read all of it
     */
    public static void requireStopped(Path dataDir) throws IOException {
        try (var file = FileChannel.open(dataDir.resolve("raft/LOCK"));
                var lock = file.tryLock(0, Long.MAX_VALUE, true)) {
            if (lock == null) {
                throw new IOException("a running server uses it");
            }
        } catch (OverlappingFileLockException inThisProcess) {
            throw new IOException("a running server uses it", inThisProcess);
        } catch (NoSuchFileException neverLocked) {
            // No server has used it.
        }
        requireAccess(dataDir, AccessMode.READ);
        for (String part : DataParts.ALL) {
            if (Files.isSymbolicLink(dataDir.resolve(part)) && Files.notExists(dataDir.resolve(part))) {
                throw new IOException(
                        "the link " + part + " leads nowhere; mount its disk, or delete the link if that disk is lost");
            }
        }
    }

    /** Throws {@link AccessDeniedException} for the first file of a server that this user may not use in these ways. */
    public static void requireAccess(Path dataDir, AccessMode... modes) throws IOException {
        for (String part : DataParts.ALL) {
            for (Path file : tree(dataDir.resolve(part))) {
                // A server replaces or deletes its other files, which needs only the directory.
                boolean isOnlyRead = part.equals("member") || (isTable(file) && !Files.isDirectory(file));
                file.getFileSystem()
                        .provider()
                        .checkAccess(file, isOnlyRead ? new AccessMode[] {AccessMode.READ} : modes);
            }
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        for (Path file : tree(from)) {
            Path target = to.resolve(from.relativize(file));
            if (Files.isDirectory(file)) {
                Files.createDirectories(target);
            } else if (isTable(file)) {
                Files.createSymbolicLink(target, file.toRealPath());
            } else {
                try (var content = Files.newInputStream(file)) { // so that the copy of a read-only file can be written
                    Files.copy(content, target);
                }
            }
        }
    }

    static boolean isTable(Path file) {
        return file.toString().endsWith(".sst");
    }

    /** A file or directory and all that it contains, each directory before its content; empty if it does not exist. */
    private static List<Path> tree(Path root) throws IOException {
        if (Files.notExists(root)) {
            return List.of();
        }
        try (var files = Files.walk(root, FileVisitOption.FOLLOW_LINKS)) {
            return files.toList();
        } catch (UncheckedIOException e) {
            throw Objects.requireNonNull(e.getCause());
        }
    }

    private void openKeyspaces() throws IOException {
        if (Files.notExists(copy.resolve("keyspaces"))) {
            return;
        }
        var opened = new StoppedHost(NioDisk.open(copy.resolve("keyspaces/raft")), owner.clusterId(), owner.memberId());
        host = opened;
        try {
            opened.settleJournal();
        } catch (StorageException e) {
            sharedDamage.add(damageOf(e));
        }
        try {
            stores = SharedRocks.open(copy.resolve("keyspaces/store"));
        } catch (StorageException e) {
            sharedDamage.add(damageOf(e));
        }
    }

    /** Whose data this is. */
    public ClusterIdentity owner() {
        return owner;
    }

    /** Its data directory, and not the copy. */
    Path dataDir() {
        return original;
    }

    /** See {@link StoredIdentity#nonces}. */
    public Map<Long, Long> nonces() throws IOException {
        return StoredIdentity.nonces(copy, owner);
    }

    /** The replicas of the keyspaces besides the first. */
    public List<Replica> replicas() throws IOException {
        return host == null ? List.of() : host.replicas();
    }

    /** Opens the replica of the first keyspace, and reads all its data. May be called once. */
    public StoredReplica first() throws IOException {
        var damage = new ArrayList<String>();
        OrderedStore data = null;
        try {
            StoppedStore.read(copy.resolve("store"), StoreState::of);
            data = RocksStore.open(copy.resolve("store"));
        } catch (StorageException e) {
            damage.add(damageOf(e));
        }
        return open(owner.memberId(), NioDisk.open(copy.resolve("raft")), data, damage);
    }

    /** Opens one of the {@link #replicas}, and reads all its data. May be called once for each. */
    public StoredReplica open(Replica replica) throws IOException {
        var logs = Objects.requireNonNull(host);
        var damage = new ArrayList<>(sharedDamage);
        boolean hasStore = stores != null && stores.ids().contains(replica.server());
        var opened = open(
                replica.server(),
                logs.diskOf(replica),
                stores != null && hasStore ? stores.store(replica.server()) : null,
                damage);
        return opened.damage().isEmpty() && !(hasStore && logs.has(replica))
                ? new StoredReplica(
                        original,
                        opened.server(),
                        opened.store(),
                        opened.log(),
                        "it is incomplete, or was given up because of damage",
                        opened.release())
                : opened;
    }

    /** The store that waited for a keyspace which was being restored; null if this member does not have it. */
    @Nullable
    StoredReplica prepared(Keyspace keyspace) {
        if (stores == null || !stores.ids().contains(keyspace.origin())) {
            return null;
        }
        var data = stores.store(keyspace.origin());
        return new StoredReplica(
                original,
                keyspace.initialMembers().firstKey(),
                new MvccStore(data, WITHOUT_CACHES),
                null,
                "",
                data::close);
    }

    /** Without its store, a log that begins with its first entry still has everything. */
    private StoredReplica open(long server, Disk disk, @Nullable OrderedStore stored, List<String> damage)
            throws IOException {
        OrderedStore data = stored == null ? RocksStore.open(Files.createTempDirectory(copy, "empty-")) : stored;
        try {
            MvccStore store;
            try {
                store = new MvccStore(data, WITHOUT_CACHES);
                var _ = store.hash(0);
            } catch (StorageException e) {
                damage.add(damageOf(e));
                data.close();
                return open(server, disk, null, damage);
            }
            store.keepRecentEvents(false);
            var identity = new Identity(owner.clusterId(), server);
            var log = openLog(disk, identity, store, damage);
            return new StoredReplica(
                    original,
                    server,
                    store,
                    log,
                    log == null
                            ? soundLog(disk, identity)
                            : new StoredReplica.SoundLog(disk, identity, log.lastEntry()),
                    damage.isEmpty() ? "" : damage.getFirst(),
                    data::close);
        } catch (KvException impossible) {
            throw new IllegalStateException("the current revision can always be read", impossible);
        } catch (IOException | RuntimeException e) {
            data.close();
            throw e;
        }
    }

    /** Only a server that votes needs its term and vote, so a second attempt does without them. */
    private @Nullable Survivor openLog(Disk disk, Identity identity, MvccStore store, List<String> damage)
            throws IOException {
        if (!disk.exists("identity")) {
            damage.add("the directory 'raft' is missing or incomplete");
            return null;
        }
        if (DataParts.lostWrites(original).isPresent()) {
            // The server stopped at the first evidence, but the rolled-back disk held the other keyspaces, too.
            MarkerFile.LOST_WRITES.set(disk);
        }
        for (int attempt = 1; attempt <= 2; attempt++) {
            try {
                return Survivor.open(disk, identity, new KvStateMachine(store, new SplittableRandom(0), 0));
            } catch (StorageException e) {
                damage.add(damageOf(e));
                RaftStorage.discardVote(disk, identity);
            }
        }
        return null;
    }

    /** Null if the log is missing or damaged. Any other failure is thrown, because the log may have the latest writes. */
    private StoredReplica.@Nullable SoundLog soundLog(Disk disk, Identity identity) throws IOException {
        try {
            return disk.exists("identity")
                    ? new StoredReplica.SoundLog(disk, identity, Survivor.lastEntryOf(disk, identity))
                    : null;
        } catch (StorageException e) {
            var _ = damageOf(e); // the attempt to open it has reported the same damage
            return null;
        }
    }

    /** The description of certain damage, with the original's paths and without the advice for a running cluster. */
    private String damageOf(StorageException e) {
        String text = String.valueOf(e.getMessage()).replace(copy.toString(), original.toString());
        if (!e.isLostData()) {
            throw new StorageException(text, Objects.requireNonNullElse(e.getCause(), e));
        }
        return text.replaceFirst("(\\. Re(build|store) |; stop this server).*", "");
    }

    /** Deletes the copy. Close its replicas first. */
    @Override
    public void close() throws IOException {
        try {
            if (stores != null) {
                stores.close();
            }
        } finally {
            DirectoryTree.delete(copy);
        }
    }
}
