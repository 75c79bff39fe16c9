package io.raftkv.raft.internal.node.pipeline;

import io.raftkv.common.Uninterrupted;
import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.Invariants;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.internal.node.loop.FailStop;
import io.raftkv.raft.internal.node.request.GrantedReads;
import io.raftkv.raft.internal.node.status.Listeners;
import io.raftkv.raft.internal.node.status.RaftMetrics;
import io.raftkv.raft.node.Environment;
import io.raftkv.raft.node.Loop;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.StateMachine;
import io.raftkv.raft.node.StepObserver;
import io.raftkv.raft.node.StepObserver.Stage;
import io.raftkv.raft.node.StoredStateMachine;
import io.raftkv.raft.storage.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The third stage. It owns the state machine. It applies all queued committed entries as one batch and then answers the
 * waiting writers and readers. It also installs received snapshots.
 *
 * <p>The queue is bounded in bytes, so a slow state machine does not exhaust the memory: the consensus loop asks
 * whether the queue has capacity before it hands over a batch.
 */
public final class Applier<R> implements LoopBody, GrantedReads, Listeners.ApplyProgress {

    private static final String DIVERGED =
            "the state of this server differs from that of a majority; try again or use another server";

    /** Work for the state machine, done in order. */
    sealed interface Job<R> {}

    /**
     * Committed entries.
     *
     * @param waiting for each entry the future of the client that waits for it on this server, or null
     * @param bytes the size of the entries, as {@link LogEntry#sizeInBytes()} counts it
     */
    public record Batch<R>(List<LogEntry> entries, List<@Nullable CompletableFuture<R>> waiting, long bytes)
            implements Job<R> {}

    /** Installs the snapshot that ends at {@code lastIncludedIndex}, then runs {@code done}. */
    private record Install<R>(long lastIncludedIndex, Runnable done) implements Job<R> {}

    private final ConcurrentLinkedQueue<Job<R>> jobs = new ConcurrentLinkedQueue<>();

    /** Waiting reads, in order of arrival. This loop serves them, unless the consensus loop times them out first. */
    private final ConcurrentLinkedQueue<Readers> readers = new ConcurrentLinkedQueue<>();

    private final StateMachine<R> stateMachine;
    private final RaftMetrics metrics;
    private final Environment environment;
    private final StepObserver observer;
    private final Runnable onCapacity;
    private final Loop loop;

    private volatile long appliedIndex;

    private final long maxBytesAhead;

    /** Bytes of the batches that were handed over and are not applied yet. */
    private final AtomicLong unappliedBytes = new AtomicLong();

    /** Whether a snapshot was handed over and is not installed yet. */
    private volatile boolean isInstalling;

    /** Whether the consensus loop waits for the end of a batch. */
    private volatile boolean isAwaited;

    /** Whether reads wait because the state differs from that of a majority. */
    private volatile boolean holdsReaders;

    private final AtomicInteger waitingReaders = new AtomicInteger();

    /**
     * Accepts batches until more than {@code maxBytesAhead} bytes are waiting, and runs {@code onCapacity} when it accepts
     * more again.
     */
    public Applier(
            StateMachine<R> stateMachine,
            long appliedIndex,
            long maxBytesAhead,
            Environment environment,
            RaftMetrics metrics,
            Runnable onCapacity,
            Consumer<Throwable> onFailure) {
        this.stateMachine = stateMachine;
        this.appliedIndex = appliedIndex;
        this.maxBytesAhead = maxBytesAhead;
        this.metrics = metrics;
        this.environment = environment;
        this.observer = environment.observer();
        this.onCapacity = onCapacity;
        this.loop = environment.newLoop("raft-applier", new FailStop(this, onFailure));
    }

    Loop loop() {
        return loop;
    }

    /** Whether the consensus loop may hand over another batch. If not, {@code onCapacity} runs when it may. */
    boolean takesMore() {
        if (unappliedBytes.get() <= maxBytesAhead) {
            return true;
        }
        isAwaited = true;
        // A batch may have been applied just before isAwaited was set, without notifying the consensus loop.
        return unappliedBytes.get() <= maxBytesAhead;
    }

    /** Runs {@code onCapacity} after the next batch, even if the queue is not full. */
    @Override
    public void reportNextBatch() {
        isAwaited = true;
    }

    public void apply(Batch<R> batch) {
        unappliedBytes.addAndGet(batch.bytes());
        jobs.add(batch);
        loop.wake();
    }

    /** Replaces the state by the received snapshot after all earlier batches, then runs {@code done}. */
    void install(long lastIncludedIndex, Runnable done) {
        isInstalling = true;
        jobs.add(new Install<>(lastIncludedIndex, done));
        loop.wake();
    }

    /**
     * Installs a snapshot and checks that the state machine has reached its index. If later commands were applied to the old
     * state, this server would silently diverge.
     */
    public static void install(StateMachine<?> stateMachine, long lastIncludedIndex) {
        Uninterrupted.run(() -> stateMachine.install(lastIncludedIndex));
        if (stateMachine.appliedIndex() >= lastIncludedIndex) {
            return;
        }
        stateMachine.persist(); // some state machines update appliedIndex() only at startup, so check durableIndex()
        long reached = stateMachine.durableIndex();
        if (reached < lastIncludedIndex) {
            throw StorageException.lostData("the state machine was to install a snapshot up to entry "
                    + lastIncludedIndex + ", but its state ends at entry " + reached);
        }
    }

    /**
     * Serves reads when their index is applied. If it is already, and this loop has nothing to do, the calling
     * consensus loop answers them, which avoids waking a thread. A state machine that has failed never finishes its
     * job, so its state, which may be half changed, is never declared readable.
     */
    @Override
    public void read(Readers granted) {
        boolean isIdle = !hasDiverged() && unappliedBytes.get() == 0 && !isInstalling;
        if (isIdle && granted.readIndex() <= appliedIndex && !granted.includeQuery()) {
            granted.reads().forEach(read -> read.answer().complete(granted.readIndex()));
            return;
        }
        waitingReaders.addAndGet(granted.reads().size());
        readers.add(granted);
        loop.wake();
    }

    private boolean hasDiverged() {
        return stateMachine instanceof StoredStateMachine<?> stored && stored.hasDiverged();
    }

    /** The number of queued jobs. Slow, because it counts them; meant for metrics. */
    int waiting() {
        return jobs.size();
    }

    /** Index of the last applied entry. Any thread may call it. */
    @Override
    public long appliedIndex() {
        return appliedIndex;
    }

    /** The number of waiting reads. Any thread may call it. */
    @Override
    public int waitingReaders() {
        return waitingReaders.get();
    }

    @Override
    public long run(long now) {
        applyAll();
        serveReaders();
        return WHEN_WOKEN;
    }

    private void applyAll() {
        var gathered = new ArrayList<Batch<R>>();
        for (Job<R> job = jobs.poll(); job != null; job = jobs.poll()) {
            switch (job) {
                case Batch<R> batch -> gathered.add(batch);
                case Install<R>(long lastIncludedIndex, var done) -> {
                    applyAsOne(gathered);
                    gathered.clear();
                    install(stateMachine, lastIncludedIndex);
                    appliedIndex = lastIncludedIndex;
                    isInstalling = false;
                    done.run();
                }
            }
        }
        applyAsOne(gathered);
    }

    private void applyAsOne(List<Batch<R>> gathered) {
        if (gathered.isEmpty()) {
            return;
        }
        var commands = new ArrayList<LogEntry>();
        var waiting = new ArrayList<@Nullable CompletableFuture<R>>();
        long bytes = 0;
        for (Batch<R> batch : gathered) {
            bytes += batch.bytes();
            for (int i = 0; i < batch.entries().size(); i++) {
                LogEntry entry = batch.entries().get(i);
                if (entry.type() == EntryType.COMMAND) {
                    commands.add(entry);
                    waiting.add(batch.waiting().get(i));
                }
            }
        }
        List<R> results = commands.isEmpty() ? List.of() : callStateMachine(commands, waiting);
        appliedIndex = gathered.getLast().entries().getLast().index();
        observer.reached(Stage.APPLIED, gathered.getLast().entries().getLast());
        metrics.applied(commands.size());
        if (hasDiverged()) {
            failAll(waiting, new RaftException.OutcomeUnknown(DIVERGED));
        }
        for (int i = 0; i < commands.size(); i++) {
            CompletableFuture<R> answer = waiting.get(i);
            if (answer != null && answer.complete(results.get(i))) {
                observer.reached(Stage.ANSWERED, commands.get(i));
            }
        }
        unappliedBytes.addAndGet(-bytes);
        if (isAwaited) {
            isAwaited = false;
            onCapacity.run();
        }
    }

    /** {@code StallDetector} looks for the name of this method in stack traces. */
    private List<R> callStateMachine(List<LogEntry> commands, List<@Nullable CompletableFuture<R>> waiting) {
        try {
            long begin = environment.nanoTime();
            List<R> results =
                    Uninterrupted.call(() -> stateMachine.apply(commands, position -> waiting.get(position) != null));
            metrics.stateMachineTook(environment.nanoTime() - begin);
            if (results.size() != commands.size()) {
                throw Invariants.violation(
                        "the state machine answered " + results.size() + " of " + commands.size() + " commands");
            }
            return results;
        } catch (Throwable e) {
            failAll(waiting, new RaftException.OutcomeUnknown("the state machine failed: " + e, e));
            throw e;
        }
    }

    private static <R> void failAll(List<@Nullable CompletableFuture<R>> waiting, RaftException reason) {
        for (CompletableFuture<R> answer : waiting) {
            if (answer != null) {
                answer.completeExceptionally(reason);
            }
        }
    }

    private void serveReaders() {
        for (Readers next : readers) {
            holdsReaders = hasDiverged();
            if (!holdsReaders && next.readIndex() <= appliedIndex) {
                next.reads().forEach(read -> read.answer().complete(next.readIndex()));
                forget(next); // removed last, so that the remaining reads can still time out if one query blocks
            }
        }
    }

    /** Fails the reads whose time is up. The consensus loop calls it, because the state machine may block the applier. */
    @Override
    public void expireReaders(long now) {
        if (holdsReaders && !hasDiverged()) {
            holdsReaders = false;
            loop.wake();
        }
        for (Readers next : readers) {
            if (next.deadline() <= now) {
                fail(next, timedOut(next.readIndex()));
            }
        }
    }

    /** When {@link #expireReaders} must be called next. */
    @Override
    public long nextDeadline() {
        long earliest = WHEN_WOKEN;
        for (Readers next : readers) {
            earliest = Math.min(earliest, next.deadline());
        }
        return earliest;
    }

    private void fail(Readers waiting, RaftException reason) {
        forget(waiting);
        waiting.reads().forEach(read -> read.answer().completeExceptionally(reason));
    }

    private void forget(Readers answered) {
        if (readers.remove(answered)) { // unless the other loop was faster
            waitingReaders.addAndGet(-answered.reads().size());
        }
    }

    private RaftException timedOut(long readIndex) {
        if (hasDiverged()) {
            return new RaftException.TimedOut(DIVERGED);
        }
        long applied = appliedIndex;
        return new RaftException.TimedOut(
                readIndex <= applied
                        ? "the state machine of this server is busy; try again or read from another one"
                        : "this server has applied entries up to " + applied + ", but the read must see entry "
                                + readIndex + "; this server is behind, try again or read from another one");
    }

    /** Fails all waiting reads, even while this loop runs. */
    @Override
    public void failReaders(RaftException.Stopped reason) {
        readers.forEach(next -> fail(next, reason));
    }

    /** Fails the proposals that were not applied. Called when the loop has stopped. */
    void stop() {
        for (Job<R> job = jobs.poll(); job != null; job = jobs.poll()) {
            if (job instanceof Batch<R> batch) {
                failAll(
                        batch.waiting(),
                        new RaftException.OutcomeUnknown("the server stopped before it applied the command"));
            }
        }
    }
}
