package io.raftkv.raft.node;

import io.raftkv.common.Internal;
import io.raftkv.common.Uninterrupted;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.internal.node.ChecksumOutput;
import io.raftkv.raft.internal.node.StateHeader;
import io.raftkv.raft.internal.node.StateRunner;
import io.raftkv.raft.internal.storage.FileTrouble;
import io.raftkv.raft.internal.storage.FreeSpace;
import io.raftkv.raft.internal.storage.MarkerFile;
import io.raftkv.raft.internal.storage.SnapshotInbox;
import io.raftkv.raft.node.InMemoryStateMachine.Checksum;
import io.raftkv.raft.node.InMemoryStateMachine.State;
import io.raftkv.raft.snapshot.Snapshot;
import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.snapshot.SnapshotReceiver;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.raft.storage.StorageOptions;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A state machine whose state this library stores, in the directory {@code state/} of the node's disk. The state is in memory, or is
 * an {@link OnDiskState}.
 *
 * @param <R> the result of a command
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public abstract sealed class StoredStateMachine<R> implements StateMachine<R>
        permits InMemoryStateMachine, OnDiskStateMachine {
    static final String DIRECTORY = "state";

    private static final Logger LOG = LoggerFactory.getLogger(StoredStateMachine.class);

    private record WantedChecksum(long fromIndex, CompletableFuture<ChecksumOutput.Sums> result) {}

    final Disk disk;
    final SnapshotInbox inbox;
    /**
     * Runs the commands on the state.
     *
     * @hidden
     */
    @Internal
    public final StateRunner<R> runner;

    /** That of the node, once it has started. */
    volatile FreeSpace space;

    private volatile boolean hasDiverged;
    volatile boolean isRepairable = true;
    private volatile long differingIndex;
    private final AtomicLong replacements = new AtomicLong();

    /** Guards the next four fields. Never held during an fsync of the library. */
    final Object memory = new Object();

    final State<R> state;
    long appliedIndex;

    /** False while the state changes, and for good if a change has failed or it is closed. It must not be saved then. */
    boolean isConsistent = true;

    private final List<WantedChecksum> wanted = new ArrayList<>();

    /**
     * Guards the files, and is locked before {@code memory}. Without this lock, a state that was saved before a
     * snapshot was installed could be written afterwards and replace it.
     */
    final Object files = new Object();

    volatile long durableIndex;
    private volatile long savedBytes;

    StoredStateMachine(Disk disk, State<R> state) {
        this.disk = disk;
        this.state = state;
        this.inbox = new SnapshotInbox(disk, DIRECTORY + "/inbox");
        this.runner = new StateRunner<>(state);
        this.space = new FreeSpace(disk, new StorageOptions(StorageOptions.DEFAULTS.segmentBytes(), 1, 0));
    }

    /**
     * Loads the last saved state, which is durable on return.
     *
     * @param disk the node's disk. If it is not in the file system, a state on disk works in a temporary directory
     * @param state that of a server that has never run
     * @throws StorageException if the data is damaged or of the other kind of state, or the disk fails
     */
    public static <R> StoredStateMachine<R> of(Disk disk, State<R> state) {
        return state.partOnDisk().isPresent()
                ? new OnDiskStateMachine<>(disk, state)
                : new InMemoryStateMachine<>(disk, state);
    }

    /** The state that this object was created with. Read it only in a {@linkplain RaftNode#query query}. */
    public State<R> state() {
        return state;
    }

    /**
     * The budget of the disk.
     *
     * @hidden
     */
    @Internal
    public FreeSpace space() {
        return space;
    }

    /** Whether this server is silenced, because its state differs from that of a majority. It then answers nothing, and sends no snapshot. */
    public boolean hasDiverged() {
        return hasDiverged;
    }

    /**
     * Whether this server is silenced until it has loaded the leader's state.
     *
     * @hidden
     */
    @Internal
    public boolean awaitsRepair() {
        return hasDiverged && isRepairable;
    }

    /**
     * Whether a snapshot that ends at this entry repairs the state. After an older one, this server would apply the commands again that
     * have made it differ. Before the durable state, the log may lack entries.
     *
     * @hidden
     */
    @Internal
    public boolean isRepairedBy(long lastIncludedIndex) {
        return awaitsRepair() && lastIncludedIndex >= Math.max(differingIndex, durableIndex());
    }

    /**
     * Notes the entry after which a comparison has found this state to differ.
     *
     * @hidden
     */
    @Internal
    public void differsAt(long index) {
        differingIndex = index;
    }

    /**
     * Lets a state that differs stay as it is.
     *
     * @hidden
     */
    @Internal
    public void forbidRepair() {
        isRepairable = false;
    }

    /**
     * How often a snapshot has begun to replace the state. That may take it back to an earlier entry.
     *
     * @hidden
     */
    @Internal
    public long replacements() {
        return replacements.get();
    }

    /**
     * Silences this server durably, or ends that.
     *
     * @hidden
     */
    @Internal
    public void setDiverged(boolean differs) {
        synchronized (files) {
            if (differs && !hasDiverged) {
                hasDiverged = true;
                LOG.error("this server no longer answers: {}", divergence());
                MarkerFile.DIVERGED.set(disk);
            } else if (!differs && hasDiverged) {
                MarkerFile.DIVERGED.clear(disk);
                hasDiverged = false;
                LOG.info("the state no longer differs, so this server answers again directory={}", disk.describe());
            }
        }
    }

    String divergence() {
        return String.valueOf(MarkerFile.DIVERGED.refusal(disk.describe()).getMessage());
    }

    @Override
    public long appliedIndex() {
        synchronized (memory) {
            return appliedIndex;
        }
    }

    @Override
    public List<R> apply(List<LogEntry> commands) {
        var answers = new ArrayList<R>(commands.size());
        synchronized (memory) {
            for (var command : commands) {
                isConsistent = false;
                Uninterrupted.run(() -> answers.add(runner.apply(command)));
                isConsistent = true;
                appliedIndex = command.index();
                if (!wanted.isEmpty()) {
                    answerWantedChecksums();
                }
            }
        }
        return answers;
    }

    /**
     * The checksum of the state as soon as it contains a command from this index on. Servers that are asked in time thus answer for
     * the same index, even under load. No command is applied while it is computed. Any thread may call it.
     *
     * @return may be cancelled; dependent actions must not block
     */
    public CompletableFuture<Checksum> checksum(long fromIndex) {
        var sums = checksums(fromIndex);
        var result = sums.thenApply(both -> new Checksum(both.index(), both.ofAll()));
        var _ = result.whenComplete((checksum, failure) -> sums.cancel(false));
        return result;
    }

    /**
     * Like {@link #checksum}, and also that of the application's data alone.
     *
     * @hidden
     */
    @Internal
    public CompletableFuture<ChecksumOutput.Sums> checksums(long fromIndex) {
        var result = new CompletableFuture<ChecksumOutput.Sums>();
        synchronized (memory) {
            wanted.add(new WantedChecksum(fromIndex, result));
            answerWantedChecksums();
        }
        return result;
    }

    /** How many bytes the last {@link #checksum} has covered. */
    public long checksummedBytes() {
        return savedBytes;
    }

    private void answerWantedChecksums() {
        wanted.removeIf(each -> each.result().isDone());
        for (WantedChecksum each : List.copyOf(wanted)) {
            if (each.fromIndex() <= appliedIndex) {
                try {
                    var out = new ChecksumOutput();
                    save(runner.header().compared(), out);
                    var sums = out.finish(appliedIndex);
                    savedBytes = sums.bytes();
                    each.result().complete(sums);
                } catch (IOException | RuntimeException e) {
                    each.result().completeExceptionally(e);
                }
            }
        }
    }

    /** Writes the header and what {@link State#save} writes, between two batches. */
    void save(OutputStream out) throws IOException {
        synchronized (memory) {
            try {
                save(runner.header(), new DataOutputStream(out));
            } catch (StorageException ofTheDisk) {
                throw ofTheDisk;
            } catch (RuntimeException e) {
                throw notSaved("its save method threw " + e, e);
            }
        }
    }

    private void save(StateHeader header, DataOutputStream out) throws IOException {
        synchronized (memory) {
            if (!isConsistent) {
                throw new IOException("the state has failed, or is closed");
            }
            header.writeTo(out);
            Uninterrupted.run(() -> state.save(out));
        }
    }

    /** Loads what follows the header. The bytes have passed their checksum. */
    void load(InputStream in) throws IOException {
        try {
            Uninterrupted.run(() -> state.load(new DataInputStream(in)));
        } catch (EOFException e) {
            throw new IOException("the state's load method reads more than its save method has written", e);
        }
    }

    /**
     * Writes the whole state, for a backup. Any thread may call it. Commands wait while a state in memory is written, or while one on
     * disk makes a checkpoint.
     */
    public abstract void exportTo(OutputStream out) throws IOException;

    /**
     * Replaces a state that has never run by one of its kind that was {@linkplain #exportTo exported}. {@link
     * RecoverCluster#fromStateMachine} then makes it durable.
     */
    public abstract void importFrom(InputStream in) throws IOException;

    /** Closes a state on disk, and deletes its working files. A node calls it when it stops, or fails to start. Never throws. */
    public void close() {
        runner.endQueries();
    }

    /** Saves the state of a node that has stopped in order. Never throws. */
    void saveAtShutdown() {
        try {
            persist();
        } catch (RuntimeException | Error e) {
            LOG.error(
                    "the state was not saved at the shutdown. Nothing is lost, but the next start applies the commands after entry {}"
                            + " again, so its program must have the same rules: {}",
                    durableIndex,
                    e.toString());
        }
    }

    /** Saves the initial state as if it were the result of the log up to this index. */
    void persistAs(long index) {
        synchronized (memory) {
            appliedIndex = index;
        }
        persist();
    }

    @Override
    public long durableIndex() {
        return durableIndex;
    }

    @Override
    public void persist() {
        synchronized (files) {
            try {
                StateHeader header = runner.header(); // the saved one may be later, but not earlier
                if (appliedIndex() > durableIndex) {
                    durableIndex = store();
                }
                runner.markDurable(header);
            } catch (IOException e) {
                throw failed("saving", e);
            }
        }
    }

    /** Saves the state durably, and returns its index. */
    abstract long store() throws IOException;

    /**
     * An estimate of the free space that {@link #persist} needs now. May look at the state's files.
     *
     * @hidden
     */
    @Internal
    public abstract long checkpointBytes();

    /** The free space that installing a snapshot of this size needs, once it has arrived. */
    abstract long installationBytes(long snapshotBytes);

    /**
     * Like {@link #snapshot}, but it may be as old as the {@link #durableIndex}, and may advance that.
     *
     * @hidden
     */
    @Internal
    public Snapshot snapshotForFollower() {
        if (hasDiverged) {
            throw new StorageException.NoSpace(divergence()); // the only exception that postpones a snapshot
        }
        return smallestSnapshot();
    }

    /** The snapshot that takes the least space. */
    Snapshot smallestSnapshot() {
        return snapshot();
    }

    /** A file that all snapshots of this kind of state have, and no others. */
    abstract String characteristicFile();

    @Override
    public SnapshotReceiver receive(SnapshotManifest manifest) {
        if (manifest.files().stream().noneMatch(file -> file.name().equals(characteristicFile()))) {
            // The only exception that declines a snapshot; any other would stop this server.
            throw new StorageException.NoSpace(
                    "it is of another kind of state; give all servers a state in memory, or all one on disk");
        }
        synchronized (files) {
            long bytes = manifest.totalBytes() + installationBytes(manifest.totalBytes());
            var receiver = new BudgetedReceiver(inbox.receive(manifest), space, bytes);
            try {
                receiver.requireSpace();
            } catch (StorageException e) {
                receiver.close();
                throw e;
            }
            return receiver;
        }
    }

    /** An installation cannot be postponed, so its space is checked until the last chunk. */
    private record BudgetedReceiver(SnapshotReceiver inner, FreeSpace space, long bytes) implements SnapshotReceiver {
        void requireSpace() {
            space.require(FreeSpace.Use.SNAPSHOT, offset(), bytes - offset());
        }

        @Override
        public long offset() {
            return inner.offset();
        }

        @Override
        public void write(ByteBuffer data) {
            requireSpace();
            inner.write(data);
        }

        @Override
        public void complete() {
            inner.complete();
        }

        @Override
        public void close() {
            inner.close();
        }
    }

    @Override
    public void install(long lastIncludedIndex) {
        synchronized (files) {
            var manifest = inbox.completed();
            if (manifest == null || manifest.lastIncludedIndex() != lastIncludedIndex) {
                throw StorageException.lostData("data directory " + disk.describe() + " has no snapshot in " + DIRECTORY
                        + "/inbox that ends at entry " + lastIncludedIndex + ", but its log begins after that entry");
            }

            replacements.incrementAndGet();
            try {
                replaceBy(manifest);
            } catch (IOException e) {
                throw failed("loading", e);
            }
            durableIndex = lastIncludedIndex;
            runner.markDurable(runner.header());
            setDiverged(false);
            inbox.discard();
        }
    }

    /** Checks and loads the snapshot in the inbox, and stores it durably. */
    abstract void replaceBy(SnapshotManifest received) throws IOException;

    /** Throws if the directory has this file, which belongs to the other kind of state. */
    void requireAbsent(String file, String kind) throws IOException {
        if (disk.exists(DIRECTORY + "/" + file)) {
            throw new StorageException("data directory " + disk.describe() + " belongs to a state " + kind
                    + "; start the server with that state, or choose another directory");
        }
    }

    StorageException notSaved(String reason, Exception cause) {
        return new StorageException.SaveFailed(
                "the state in data directory " + disk.describe() + " was not saved: " + reason, cause);
    }

    StorageException failed(String doing, IOException cause) {
        return new StorageException(
                doing + " the state in data directory " + disk.describe() + " failed: " + FileTrouble.reason(cause)
                        + ". Fix the cause, then restart this server",
                cause);
    }
}
