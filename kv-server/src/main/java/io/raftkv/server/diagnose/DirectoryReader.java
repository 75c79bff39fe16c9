package io.raftkv.server.diagnose;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.PersistentState;
import io.raftkv.raft.storage.FileTrouble;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.RaftStorage;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.raft.storage.StorageOptions;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.members.ClusterIdentity;
import io.raftkv.server.members.StoredIdentity;
import io.raftkv.server.mvcc.StoreState;
import io.raftkv.server.store.DamagedStoreException;
import io.raftkv.server.store.rocksdb.StoppedStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** Examines a data directory with the checks of a server that starts, but without changing it. */
final class DirectoryReader {
    private final Path path;
    private final Path raft;
    private final Path store;

    DirectoryReader(Path path) {
        this.path = path;
        this.raft = path.resolve("raft");
        this.store = path.resolve("store");
    }

    Directory read() {
        ClusterIdentity owner = null;
        try {
            if (Files.notExists(path)) {
                return new Directory.Empty(path);
            }
            if (isInUse()) {
                return new Directory.Unreadable(path, "a running server uses it");
            }
            requireReadable();
            if (Files.isDirectory(path.resolve("member"))) {
                return new Directory.Unreadable(path, "it has the data of an etcd");
            }
            owner = StoredIdentity.of(path);
            boolean hasLog = Files.exists(raft.resolve("identity"));
            if (owner == null) {
                return hasLog
                        ? new Directory.Damaged(path, null, "the file 'member' is missing")
                        : new Directory.Empty(path);
            }
            return hasLog
                    ? readData(owner)
                    : new Directory.Damaged(path, owner, "the directory 'raft' is missing or incomplete");
        } catch (StorageException | StartRefusedException refused) {
            var reason = String.valueOf(refused.getMessage());
            // Neither a later format nor a failure to read or to write the copy proves damage.
            boolean hasFailed = refused.getCause() instanceof IOException
                    && !(refused.getCause() instanceof CharacterCodingException);
            return hasFailed || reason.contains("this release knows only")
                    ? new Directory.Unreadable(path, reason)
                    : new Directory.Damaged(path, owner, reason);
        } catch (IOException e) {
            return new Directory.Unreadable(path, FileTrouble.reason(e));
        } catch (UncheckedIOException e) {
            return new Directory.Unreadable(path, FileTrouble.reason(Objects.requireNonNullElse(e.getCause(), e)));
        }
    }

    /** The files of a running server change while they are read, which would look like damage. */
    private boolean isInUse() throws IOException {
        try (var file = FileChannel.open(raft.resolve("LOCK"));
                var lock = file.tryLock(0, Long.MAX_VALUE, true)) {
            return lock == null;
        } catch (NoSuchFileException neverLocked) {
            return false;
        }
    }

    /** Missing rights would look like damage, too. */
    private void requireReadable() throws IOException {
        for (var part : List.of(path.resolve("member"), raft, store)) {
            for (var file : tree(part)) {
                if (!Files.isReadable(file)) {
                    throw new AccessDeniedException(file.toString());
                }
            }
        }
    }

    private Directory readData(ClusterIdentity owner) throws IOException {
        var state = Objects.requireNonNullElse(StoppedStore.read(store, StoreState::of), StoreState.EMPTY);
        var log = recoverCopy(owner, state.appliedIndex());
        var start = log.snapshot().lastIncluded();
        // A server installs a snapshot that it has received when it starts.
        if (state.appliedIndex() < start.index() && tree(store.resolve("inbox")).size() < 2) {
            throw DamagedStoreException.snapshotMissing(start.index());
        }
        long lastTerm = (log.termRuns().isEmpty() ? start : log.termRuns().getLast()).term();
        var members = log.configurations().isEmpty()
                ? log.snapshot().configuration()
                : log.configurations().getLast().configuration();
        return new Directory.Intact(
                path,
                owner,
                new LogPosition(log.lastLogIndex(), lastTerm),
                members.equals(Configuration.NONE) ? owner.firstConfiguration() : members,
                state.appliedIndex(),
                state.revision(),
                Files.exists(path.resolve("keyspaces")));
    }

    /** Recovery writes, so it gets a copy of the log. */
    private PersistentState recoverCopy(ClusterIdentity owner, long appliedIndex) throws IOException {
        var copy = Files.createTempDirectory("kvutl-diagnose-").toRealPath();
        try {
            var source = raft.toRealPath();
            for (var file : tree(source)) {
                var target = copy.resolve(source.relativize(file));
                if (Files.isDirectory(file)) {
                    Files.createDirectories(target);
                } else {
                    try (var content = Files.newInputStream(file)) {
                        Files.copy(content, target);
                    }
                }
            }
            var identity = new Identity(owner.clusterId(), owner.memberId());
            try (var storage = RaftStorage.open(NioDisk.open(copy), identity, StorageOptions.DEFAULTS)) {
                return storage.recovered(appliedIndex);
            }
        } catch (StorageException e) {
            throw e.getCause() instanceof IOException
                    ? e
                    : new StorageException(String.valueOf(e.getMessage()).replace(copy.toString(), raft.toString()), e);
        } finally {
            for (var file : tree(copy).reversed()) {
                Files.delete(file);
            }
        }
    }

    /** A file or directory and all that it contains, each directory before its content; empty if it does not exist. */
    private static List<Path> tree(Path root) throws IOException {
        if (Files.notExists(root)) {
            return List.of();
        }
        try (var files = Files.walk(root, FileVisitOption.FOLLOW_LINKS)) {
            return files.toList();
        }
    }
}
