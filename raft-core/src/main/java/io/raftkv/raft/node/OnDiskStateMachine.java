package io.raftkv.raft.node;

import io.raftkv.common.Uninterrupted;
import io.raftkv.raft.internal.node.StateHeader;
import io.raftkv.raft.internal.storage.Checkpoint;
import io.raftkv.raft.internal.storage.CurrentFile;
import io.raftkv.raft.internal.storage.DirectorySnapshot;
import io.raftkv.raft.internal.storage.DiskFiles;
import io.raftkv.raft.internal.storage.FileTrouble;
import io.raftkv.raft.internal.storage.FreeSpace;
import io.raftkv.raft.node.InMemoryStateMachine.State;
import io.raftkv.raft.snapshot.Snapshot;
import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.StorageException;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores an {@link OnDiskState}. Only checkpoints are durable, and each has the applied index and the sessions of its moment. So
 * whatever a crash leaves of the state's own files, no command is lost or applied twice.
 *
 * <pre>
 * state/CURRENT  the number of the last durable checkpoint
 * state/N/       that {@link Checkpoint}
 * state/inbox/   one that is being received
 * state/work/    deleted at each start: the state's directory live/, and checkpoints that are being made or sent
 * </pre>
 */
final class OnDiskStateMachine<R> extends StoredStateMachine<R> {
    private static final Logger LOG = LoggerFactory.getLogger(StoredStateMachine.class);

    private static final int CAUTIOUS_ATTEMPTS = 30;

    private final OnDiskState<?> onDisk;
    private final Disk stored;
    private final Path work;
    private final Path live;

    /** The node locks its disk only later, and a second start must not delete the files of a running state. */
    private final AutoCloseable lock;

    // Guarded by files.
    private @Nullable Checkpoint current;
    private long currentNumber;
    private long temporaries;
    private boolean isOpen;
    private boolean hasLinks;

    /** The free space with which a checkpoint has run out of space, although it was expected to fit. */
    private long insufficientBytes;

    /** For how many more attempts that counts. The cause may have been another program. */
    private int cautiousAttempts;

    private volatile boolean isClosed;

    OnDiskStateMachine(Disk disk, State<R> state) {
        super(disk, state);
        this.onDisk = state.partOnDisk().orElseThrow();
        this.stored = disk.within(DIRECTORY);
        try {
            requireAbsent(InMemoryStateMachine.NAME, "in memory");
            disk.createDirectory(DIRECTORY);
            Path real = DiskFiles.pathOf(disk, DIRECTORY);
            this.work = real == null ? Files.createTempDirectory("raft-state") : real.resolve("work");
            this.live = work.resolve("live");
            this.lock = real == null ? () -> {} : DiskFiles.at(real).lock();
        } catch (IOException e) {
            throw failed("opening", e);
        }
        try {
            recover();
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    private void recover() {
        try {
            for (String leftover : DiskFiles.at(work).list("")) {
                DiskFiles.deleteTree(work.resolve(leftover));
            }
            // A process that was killed may have replaced CURRENT without fsyncing the directory.
            stored.forceDirectory("");
            currentNumber = CurrentFile.read(stored, StorageException::lostData)
                    .map(CurrentFile::number)
                    .orElse(0L);
            if (currentNumber > 0) {
                current = Checkpoint.open(stored.within(Long.toString(currentNumber)))
                        .verified();
                deleteOtherCheckpoints();
            }
            reopen(current);
            hasLinks = DiskFiles.pathOf(disk, DIRECTORY) != null && DiskFiles.hasLinks(work);
        } catch (IOException e) {
            throw failed("opening", e);
        }
        durableIndex = appliedIndex;
        runner.markDurable(runner.header());
        inbox.discardUpTo(appliedIndex);
    }

    /** Replaces the state by that of a checkpoint, or by a new one. */
    private void reopen(@Nullable Checkpoint checkpoint) throws IOException {
        synchronized (memory) {
            runner.withoutQueries(() -> {
                closeState();
                DiskFiles.deleteTree(live);
                Files.createDirectories(live);
                if (checkpoint == null) {
                    openState();
                } else {
                    restore(checkpoint);
                }
            });
            isConsistent = true;
        }
    }

    private void restore(Checkpoint checkpoint) throws IOException {
        try (var in = new BufferedInputStream(DiskFiles.read(checkpoint.disk(), Checkpoint.MEMORY))) {
            runner.use(StateHeader.readFrom(in)); // first, so that no program opens files that are too new for it
            checkpoint.unpackTo(live);
            openState();
            loadAll(in);
        }
        appliedIndex = checkpoint.index();
    }

    private void openState() throws IOException {
        call("open", () -> onDisk.open(live));
        isOpen = true;
    }

    /** Without this check, a state that lacks the sessions of the others would apply their headers as commands. */
    private void loadAll(InputStream in) throws IOException {
        load(new FilterInputStream(in) {
            @Override
            public void close() {} // the state may call it
        });
        if (in.available() > 0) {
            throw new IOException(
                    "the state's load method reads less than was saved; if other servers wrap their state in"
                            + " ClientSessions, this one must, too");
        }
    }

    /** Evaluates a query, but not during a checkpoint. */
    <T> T ask(Supplier<T> question) {
        synchronized (memory) {
            return question.get();
        }
    }

    private void requireOpen() throws IOException {
        if (isClosed) {
            throw new IOException("the state is closed");
        }
    }

    private Path newTemporary() throws IOException {
        requireOpen();
        return Files.createDirectory(work.resolve("checkpoint-" + ++temporaries));
    }

    /** A state that has linked files into its last checkpoint is expected to do so again, and any other to copy them all. */
    @Override
    public long checkpointBytes() {
        synchronized (files) {
            long bytes = current != null && current.copiedBytes() < current.bytes()
                    ? copiedAgain(current)
                    : DiskFiles.bytesBelow(live)
                            + (current == null ? 0 : current.items().getFirst().bytes());
            return Math.max(hasLinks ? bytes : 2 * bytes, cautiousAttempts > 0 ? insufficientBytes : 0);
        }
    }

    /** The present size of the files that a checkpoint has copied. */
    private long copiedAgain(Checkpoint last) {
        return last.items().stream()
                .filter(item -> !item.isImmutable())
                .mapToLong(item -> Math.max(
                        item.bytes(), live.resolve(item.path()).toFile().length()))
                .sum();
    }

    /** The received files become the checkpoint, and are unpacked only when the former state is deleted. */
    @Override
    long installationBytes(long snapshotBytes) {
        long freed = DiskFiles.bytesBelow(live) + (current == null ? 0 : current.copiedBytes());
        return (hasLinks ? 0 : snapshotBytes) + Math.max(0, snapshotBytes - freed);
    }

    /** Takes a checkpoint within the disk's budget. */
    private Checkpoint take(Path target, FreeSpace.Use use) throws IOException {
        long available = space.availableBytes();
        cautiousAttempts = Math.max(0, cautiousAttempts - 1);
        var reservation = space.reserve(use, checkpointBytes());
        try (reservation) {
            Checkpoint taken = take(target);
            cautiousAttempts = 0;
            return taken;
        } catch (IOException e) {
            // Each database reports a full disk in its own way, and may have deleted its partial copy already.
            DiskFiles.deleteUnused(target);
            if (!space.isShortFor(DiskFiles.bytesBelow(live))) {
                throw notSaved(FileTrouble.reason(e), e);
            }
            insufficientBytes = available;
            cautiousAttempts = CAUTIOUS_ATTEMPTS;
            var full = new StorageException.NoSpace("a checkpoint failed on the nearly full disk of data directory "
                    + disk.describe() + ": " + FileTrouble.reason(e) + ". Free some space, or enlarge the disk");
            full.initCause(e);
            throw full;
        }
    }

    /** Commands wait only for the state, and not for the checksums. */
    private Checkpoint take(Path target) throws IOException {
        Path written = target.resolve("files");
        long index;
        try (var out = new BufferedOutputStream(Files.newOutputStream(target.resolve(Checkpoint.MEMORY)))) {
            synchronized (memory) {
                index = appliedIndex;
                save(out);
                call("checkpoint", () -> onDisk.checkpoint(written));
            }
        }
        return Checkpoint.collect(written, target, index, live, current);
    }

    @Override
    long store() throws IOException {
        space.require(FreeSpace.Use.CHECKPOINT, 0, 1); // even a directory needs space
        Path temporary = newTemporary();
        try {
            Checkpoint taken = take(temporary, FreeSpace.Use.CHECKPOINT);
            makeCurrent(taken);
            return taken.index();
        } finally {
            DiskFiles.deleteUnused(temporary);
        }
    }

    private void makeCurrent(Checkpoint checkpoint) throws IOException {
        String next = Long.toString(currentNumber + 1);
        deleteOtherCheckpoints();
        stored.createDirectory(next);
        Checkpoint durable = checkpoint.storeIn(stored.within(next));
        new CurrentFile(currentNumber + 1, checkpoint.id()).write(stored);
        current = durable;
        currentNumber++;
        deleteOtherCheckpoints();
    }

    private void deleteOtherCheckpoints() throws IOException {
        for (String name : stored.list("")) {
            if (name.matches("\\d+") && !name.equals(Long.toString(currentNumber))) {
                for (String file : stored.list(name)) {
                    stored.delete(name + "/" + file);
                }
                stored.delete(name);
            }
        }
    }

    /** Fills an empty directory. */
    private interface Source {
        Checkpoint putInto(Path directory) throws IOException;
    }

    /** Returns the directory of a checkpoint. All its files are read once, or damage would spread to others. */
    private Path forOthers(FreeSpace.Use use, Source source) throws IOException {
        space.require(use, 0, 1);
        Path temporary;
        synchronized (files) {
            temporary = newTemporary();
        }
        try {
            Checkpoint taken;
            synchronized (files) {
                taken = source.putInto(temporary);
            }
            var _ = taken.verified();
            return temporary;
        } catch (IOException | RuntimeException e) {
            DiskFiles.deleteUnused(temporary);
            requireOpen(); // closing deletes the files, which is no damage
            throw e;
        }
    }

    @Override
    public Snapshot snapshot() {
        return snapshotOf(directory -> take(directory, FreeSpace.Use.SNAPSHOT));
    }

    /** Links the durable checkpoint, so that a transfer needs no copy of its own. */
    @Override
    Snapshot smallestSnapshot() {
        synchronized (files) {
            if (!hasLinks) {
                return snapshot();
            }
            try {
                persist();
            } catch (StorageException.NoSpace | StorageException.SaveFailed postponed) {
                if (current == null) {
                    throw postponed;
                }
                // The log still has all entries after the last checkpoint.
            }
            return snapshotOf(directory -> Objects.requireNonNull(current).storeIn(DiskFiles.at(directory)));
        }
    }

    private Snapshot snapshotOf(Source source) {
        try {
            Path directory = forOthers(FreeSpace.Use.SNAPSHOT, source);
            var taken = Checkpoint.open(DiskFiles.at(directory));
            return new DirectorySnapshot(
                    directory, new SnapshotManifest(taken.id(), taken.index(), DirectorySnapshot.files(directory)));
        } catch (IOException e) {
            throw failed("saving", e);
        }
    }

    @Override
    String characteristicFile() {
        return Checkpoint.CONTENTS;
    }

    @Override
    void replaceBy(SnapshotManifest manifest) throws IOException {
        var received = Checkpoint.open(inbox.files()).verified();
        if (received.id() != manifest.id() || received.index() != manifest.lastIncludedIndex()) {
            throw StorageException.lostData(
                    "the checkpoint in " + received.disk().describe() + " is not the one that was received");
        }
        makeCurrent(received);
        reopen(current);
    }

    @Override
    public void exportTo(OutputStream out) throws IOException {
        Path directory = forOthers(FreeSpace.Use.BACKUP, target -> take(target, FreeSpace.Use.BACKUP));
        try {
            Checkpoint.open(DiskFiles.at(directory)).writeTo(out);
        } finally {
            DiskFiles.deleteUnused(directory);
        }
    }

    @Override
    public void importFrom(InputStream in) throws IOException {
        synchronized (files) {
            Path temporary = newTemporary();
            try {
                var imported = Checkpoint.readFrom(in, DiskFiles.at(temporary));
                reopen(new Checkpoint(imported.disk(), 0, imported.items())); // its index is one of another log
            } finally {
                DiskFiles.deleteUnused(temporary);
            }
        }
    }

    @Override
    public void close() {
        super.close();
        synchronized (files) {
            if (!isClosed) {
                isClosed = true;
                try (lock) {
                    closeState();
                    DiskFiles.deleteTree(work);
                } catch (Exception | Error e) {
                    LOG.warn("the state could not be closed; its last checkpoint is intact directory={}", live, e);
                }
            }
        }
    }

    private void closeState() throws IOException {
        synchronized (memory) {
            isConsistent = false;
            if (isOpen) {
                isOpen = false;
                call("close", onDisk::close);
            }
        }
    }

    private static void call(String method, Uninterrupted.Action<?> call) throws IOException {
        try {
            Uninterrupted.run(call);
        } catch (Exception e) {
            throw new IOException("the state's " + method + " method threw " + e, e);
        }
    }
}
