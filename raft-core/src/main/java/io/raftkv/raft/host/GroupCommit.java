package io.raftkv.raft.host;

import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.node.Environment;
import io.raftkv.raft.node.Loop;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.storage.Journal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/**
 * The loop that owns the journal. It writes the batches that have queued up while the disk was busy, whatever their
 * groups, and fsyncs them once. When the journal is full, it asks the replicas that have entries in it to fsync their
 * own logs, and frees the old part step by step when all have done so.
 */
final class GroupCommit implements LoopBody {

    /** What a slow disk writes within 100 ms. Further batches wait for the next fsync. */
    private static final long MAX_BYTES_PER_FSYNC = 4 << 20;

    private record Commit(ReplicaHandle handle, Journal.Batch batch, Runnable whenDurable) {}

    private final Journal journal;
    private final Consumer<Throwable> onFailure;
    private final Loop loop;

    /** Bounded by the unfinished writes that each node allows itself. */
    private final Queue<Commit> commits = new ConcurrentLinkedQueue<>();

    /** The replicas that have fsynced their logs and that this loop has not noticed yet. */
    private final Queue<ReplicaHandle> settled = new ConcurrentLinkedQueue<>();

    /** The replicas that have committed entries since the last checkpoint began. */
    private final Set<ReplicaHandle> unsettled = new LinkedHashSet<>();

    /** The replicas for which the current checkpoint waits. */
    private final Set<ReplicaHandle> awaited = new LinkedHashSet<>();

    private boolean isInCheckpoint;
    private boolean hasFailed;

    GroupCommit(Journal journal, Environment environment, Consumer<Throwable> onFailure) {
        this.journal = journal;
        this.onFailure = onFailure;
        this.loop = environment.newLoop("raft-journal", this);
    }

    void start() {
        loop.start();
    }

    /** Runs {@code whenDurable} on this loop when the batch and all earlier ones are durable. Any thread may call it. */
    void commit(ReplicaHandle handle, Journal.Batch batch, Runnable whenDurable) {
        commits.add(new Commit(handle, batch, whenDurable));
        loop.wake();
    }

    /** A replica has stopped, and its own log is durable. Any thread may call it. */
    void noticeDeparture() {
        loop.wake();
    }

    @Override
    public long run(long now) {
        try {
            if (!hasFailed) {
                writeWaitingBatches();
                continueCheckpoint();
            }
        } catch (IOException | RuntimeException | Error e) {
            hasFailed = true; // a second fsync could succeed without the data (known bug force-error-ignored)
            onFailure.accept(e);
        }
        return WHEN_WOKEN;
    }

    private void writeWaitingBatches() throws IOException {
        var taken = new ArrayList<Commit>();
        var batches = new ArrayList<Journal.Batch>();
        long bytes = 0;
        for (Commit next = commits.poll(); next != null; next = bytes < MAX_BYTES_PER_FSYNC ? commits.poll() : null) {
            taken.add(next);
            if (!next.batch().entries().isEmpty()) {
                batches.add(next.batch());
                unsettled.add(next.handle());
                bytes += LogEntry.sizeOf(next.batch().entries());
            }
        }
        if (!batches.isEmpty()) {
            journal.append(batches);
        }
        taken.forEach(commit -> commit.whenDurable().run());
        if (!commits.isEmpty()) {
            loop.wake();
        }
    }

    private void continueCheckpoint() throws IOException {
        if (!isInCheckpoint && journal.isFull()) {
            isInCheckpoint = true;
            journal.beginCheckpoint();
            awaited.addAll(unsettled);
            unsettled.clear();
            awaited.forEach(handle -> handle.settle(() -> {
                settled.add(handle);
                loop.wake();
            }));
        }
        if (isInCheckpoint) {
            for (ReplicaHandle handle = settled.poll(); handle != null; handle = settled.poll()) {
                awaited.remove(handle);
            }
            awaited.removeIf(ReplicaHandle::hasLeft);
            if (awaited.isEmpty()) {
                isInCheckpoint = false;
                journal.endCheckpointWithoutFreeing();
            }
        }
        if (journal.free()) {
            loop.wake(); // the batches that have arrived by then go first
        }
    }

    /** Stops the loop. If all replicas have left, the next start has nothing to recover. */
    void close() throws IOException {
        loop.close();
        try (journal) {
            if (!hasFailed
                    && awaited.stream().allMatch(ReplicaHandle::hasLeft)
                    && unsettled.stream().allMatch(ReplicaHandle::hasLeft)) {
                journal.beginCheckpoint();
                journal.endCheckpoint();
            }
        }
    }
}
