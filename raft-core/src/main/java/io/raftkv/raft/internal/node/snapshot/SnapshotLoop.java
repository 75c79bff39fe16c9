package io.raftkv.raft.internal.node.snapshot;

import io.raftkv.common.Uninterrupted;
import io.raftkv.raft.core.Input;
import io.raftkv.raft.core.InstallSnapshot;
import io.raftkv.raft.internal.node.loop.FailStop;
import io.raftkv.raft.internal.node.status.RaftMetrics;
import io.raftkv.raft.internal.storage.FreeSpace;
import io.raftkv.raft.node.Environment;
import io.raftkv.raft.node.Loop;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.node.RaftStatus;
import io.raftkv.raft.node.StateMachine;
import io.raftkv.raft.snapshot.SnapshotPart;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does the slow work beside the other stages (P 7): makes the state machine's state durable ({@link Checkpoints}), takes and sends snapshots
 * ({@link OutgoingSnapshots}), and receives them ({@link IncomingSnapshots}). The log and the applier do not wait for
 * it. While the applier replaces the state by a received snapshot, this loop neither makes the state durable nor takes
 * a snapshot of it.
 */
public final class SnapshotLoop<R> implements LoopBody {

    /** The name is part of the log format. */
    private static final Logger LOG = LoggerFactory.getLogger("io.raftkv.raft.node.SnapshotLoop");

    /** Bounds the memory for waiting messages. */
    private static final int MAX_WAITING_PARTS = 256;

    /** Receives this loop's results; called by its thread. */
    public interface Listener {

        /** The status of the server. Its term and commit index show whether an offered snapshot is useless. */
        RaftStatus status();

        /** The state machine's state is durable up to {@code index}. With {@code retainsLeast}, the log keeps only what followers need now. */
        void persisted(long index, boolean retainsLeast);

        /** An input for the core: a snapshot is ready to be sent, or its transfer has ended, successfully or not. */
        void report(Input input);

        /** The snapshot that a follower has {@linkplain #takeForRepair asked for} is ready, and ends at {@code index}. */
        void takenForRepair(long follower, long index);

        /**
         * A snapshot has arrived completely and is durable.
         *
         * @param isForRepair whether it must replace the state even if the log has all its entries
         */
        void snapshotArrived(InstallSnapshot request, boolean isForRepair);

        /** The state machine's state was replaced by a snapshot. */
        void snapshotInstalled();
    }

    /** Lets the applier load the snapshot that ends at an index, and then runs the action. */
    private final BiConsumer<Long, Runnable> installer;

    private final Listener listener;
    private final RaftMetrics metrics;
    private final Loop loop;

    private final ConcurrentLinkedQueue<Runnable> jobs = new ConcurrentLinkedQueue<>();
    private final ArrayBlockingQueue<SnapshotPart> parts = new ArrayBlockingQueue<>(MAX_WAITING_PARTS);
    private final List<SnapshotPart> drained = new ArrayList<>();

    private final OutgoingSnapshots outgoing;
    private final IncomingSnapshots incoming;

    private final Checkpoints checkpoints;

    private volatile RaftException.@Nullable Stopped stopped;

    public SnapshotLoop(
            StateMachine<R> stateMachine,
            BiConsumer<Long, Runnable> installer,
            RaftNodeConfig.Snapshots config,
            FreeSpace space,
            Environment environment,
            Listener listener,
            RaftMetrics metrics,
            Consumer<Throwable> onFailure) {
        this.installer = installer;
        this.listener = listener;
        this.metrics = metrics;
        this.outgoing = new OutgoingSnapshots(stateMachine, config, space, environment, listener, metrics);
        this.checkpoints = new Checkpoints(stateMachine, space, outgoing, listener, environment::nanoTime);
        this.incoming = new IncomingSnapshots(stateMachine, space, environment.transport(), listener, config);
        this.loop = environment.newLoop("raft-snapshots", new FailStop(this, onFailure));
    }

    public Loop loop() {
        return loop;
    }

    /** Makes the state durable, and returns the index up to which it then is. Any thread may call it. */
    public CompletableFuture<Long> persist() {
        var request = new CompletableFuture<Long>();
        var reason = stopped;
        if (reason == null) {
            checkpoints.requests.add(request);
            loop.wake();
            reason = stopped; // stop() may have missed the request
        }
        return reason == null ? request : CompletableFuture.failedFuture(reason);
    }

    /** Makes the state durable if the disk is becoming too small for that and a log of this size. */
    public void checkPressure(long logBytes) {
        submit(() -> {
            if (!incoming.isInstalling()) {
                checkpoints.checkPressure(logBytes);
            }
        });
    }

    /** Why a checkpoint is postponed; empty if none is. Any thread may call it. */
    public String shortage() {
        return checkpoints.shortage();
    }

    /** Takes a snapshot, unless there is one that includes the entry at {@code index}. */
    public void take(long index) {
        submit(() -> outgoing.want(index));
    }

    /** Takes a snapshot for a follower whose state differs from that of a majority. */
    public void takeForRepair(long follower) {
        submit(() -> outgoing.wantForRepair(follower));
    }

    /** Whether this server waits for the offer of a snapshot that replaces its differing state. Any thread may call it. */
    public boolean needsRepair() {
        return incoming.needsRepair();
    }

    /** Sends the latest snapshot. */
    public void send(InstallSnapshot request, long now) {
        submit(() -> outgoing.send(request, now));
    }

    /** Handles a message from another server; drops it if too many are waiting. */
    public void receive(SnapshotPart part) {
        if (parts.offer(part)) {
            loop.wake();
        }
    }

    /** The core does not need the snapshot that has arrived. */
    public void notNeeded(InstallSnapshot request) {
        submit(() -> incoming.notNeeded(request));
    }

    /** Installs the snapshot that has arrived. The log has all entries after it, durably. */
    public void install(long lastIncludedIndex) {
        submit(() -> {
            incoming.beginInstall();
            installer.accept(lastIncludedIndex, () -> installed(lastIncludedIndex));
        });
    }

    private void installed(long lastIncludedIndex) {
        LOG.info("installed a snapshot lastIncludedIndex={}", lastIncludedIndex);
        metrics.snapshotInstalled();
        submit(() -> {
            outgoing.retireTaken(); // it is one of the former state
            incoming.reopen();
        });
        listener.snapshotInstalled();
    }

    private void submit(Runnable job) {
        jobs.add(job);
        loop.wake();
    }

    @Override
    public long run(long now) {
        for (Runnable job = jobs.poll(); job != null; job = jobs.poll()) {
            Uninterrupted.run(job::run);
        }
        parts.drainTo(drained);
        for (SnapshotPart part : drained) {
            Uninterrupted.run(() -> handle(part, now));
        }
        drained.clear();
        incoming.checkArrival();
        long abandonAt = incoming.endIfAbandoned(now);
        if (incoming.isInstalling() || incoming.isRepairing()) {
            return Math.min(send(now), abandonAt);
        }
        workOnState(now);
        long next = Math.min(Math.min(send(now), outgoing.takeAt()), abandonAt);
        return checkpoints.dueAt() > now ? Math.min(next, checkpoints.dueAt()) : next;
    }

    /**
     * Takes a snapshot or makes the state durable. Does at most one of these per turn, so that incoming messages do not wait for
     * both.
     */
    private void workOnState(long now) {
        if (outgoing.takeAt() <= now) {
            Uninterrupted.run(() -> outgoing.take(now));
        } else if (checkpoints.dueAt() <= now) {
            Uninterrupted.run(() -> checkpoints.take(now));
        }
        if (checkpoints.dueAt() <= now) {
            loop.wake();
        }
    }

    private long send(long now) {
        return Uninterrupted.call(() -> outgoing.run(now));
    }

    private void handle(SnapshotPart part, long now) {
        switch (part) {
            case SnapshotPart.Offer offer -> incoming.offered(offer, now);
            case SnapshotPart.Chunk chunk -> incoming.add(chunk, now);
            case SnapshotPart.Progress progress -> outgoing.progress(progress, now);
            case SnapshotPart.Declined declined -> outgoing.declined(declined, now);
        }
    }

    /** The loop has stopped. */
    public void stop(RaftException.Stopped reason) {
        stopped = reason;
        checkpoints.requests.forEach(request -> request.completeExceptionally(reason));
        incoming.close();
        outgoing.close();
    }
}
