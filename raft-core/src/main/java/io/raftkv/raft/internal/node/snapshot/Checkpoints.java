package io.raftkv.raft.internal.node.snapshot;

import io.raftkv.raft.internal.node.StateRunner;
import io.raftkv.raft.internal.storage.FreeSpace;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.StateMachine;
import io.raftkv.raft.node.StoredStateMachine;
import io.raftkv.raft.storage.StorageException;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the state durable for the snapshot loop: on request, and before the log takes the space that this needs. Without space, or if
 * the state's own method fails, it postpones the checkpoint, and the server goes on.
 */
final class Checkpoints {
    private static final Logger LOG = LoggerFactory.getLogger(Checkpoints.class);
    private static final long MIN_PAUSE_NANOS = 1_000_000_000;
    private static final long MAX_PAUSE_AFTER_FAILURE_NANOS = 60 * MIN_PAUSE_NANOS;

    private final StateMachine<?> stateMachine;
    private final FreeSpace space;
    private final OutgoingSnapshots outgoing;
    private final SnapshotLoop.Listener listener;
    private final LongSupplier clock;

    /** Those who wait for the state to become durable. Any thread may add one. */
    final Queue<CompletableFuture<Long>> requests = new ConcurrentLinkedQueue<>();

    /** The application's version in the last checkpoint. */
    private int version;

    private long dueAt = LoopBody.WHEN_WOKEN;

    /** Whether the next checkpoint is to free the log's space. */
    private boolean isUnderPressure;

    /** Doubles with each failure of the state in a row; 0 after a success. */
    private long pauseAfterFailureNanos;

    Checkpoints(
            StateMachine<?> stateMachine,
            FreeSpace space,
            OutgoingSnapshots outgoing,
            SnapshotLoop.Listener listener,
            LongSupplier clock) {
        this.stateMachine = stateMachine;
        this.space = space;
        this.outgoing = outgoing;
        this.listener = listener;
        this.clock = clock;
        this.version = durableVersion();
    }

    String shortage() {
        return space.postponement();
    }

    private int durableVersion() {
        return stateMachine instanceof StoredStateMachine<?> stored
                ? StateRunner.of(stored).versions().durable()
                : 0;
    }

    /** When {@link #take} must be called, in nanoseconds. */
    long dueAt() {
        return requests.isEmpty() ? dueAt : Long.MIN_VALUE;
    }

    /** Schedules a checkpoint if the disk is short. The state may have grown by as much as the log since it was last saved. */
    void checkPressure(long logBytes) {
        if (shortage().isEmpty()
                && stateMachine instanceof StoredStateMachine<?> stored
                && space.isShortFor(stored.checkpointBytes() + logBytes)) {
            isUnderPressure = true;
            dueAt = Long.MIN_VALUE;
        }
    }

    void take(long now) {
        int served = requests.size(); // later ones may expect later commands
        RuntimeException failure = null;
        try {
            persist();
            if (!shortage().isEmpty() || pauseAfterFailureNanos > 0) {
                LOG.info("the postponed checkpoint is done index={}", stateMachine.durableIndex());
            }
            space.endPostponement();
            pauseAfterFailureNanos = 0;
            dueAt = LoopBody.WHEN_WOKEN;
        } catch (StorageException.NoSpace full) {
            postpone(full, now);
            failure = new RaftException.DiskFull(shortage());
        } catch (StorageException.SaveFailed e) {
            retryLater(e);
            if (stateMachine instanceof StoredStateMachine<?> stored && !space.isShortFor(stored.checkpointBytes())) {
                space.endPostponement(); // or writes would stay refused after the disk was enlarged
            }
            failure = e;
        }
        long index = stateMachine.durableIndex();
        // A new member must not learn of a switch only from the log, which an earlier release of the library would
        // misread.
        boolean hasSwitched = version != durableVersion();
        version = durableVersion();
        listener.persisted(index, hasSwitched || isUnderPressure || !shortage().isEmpty());
        isUnderPressure = false;
        for (int i = 0; i < served; i++) {
            if (failure == null) {
                requests.remove().complete(index);
            } else {
                requests.remove().completeExceptionally(failure);
            }
        }
    }

    private void persist() {
        try {
            stateMachine.persist();
        } catch (StorageException.NoSpace full) {
            if (!outgoing.releaseUnused()) {
                throw full;
            }
            stateMachine.persist();
        }
    }

    private void retryLater(StorageException.SaveFailed failure) {
        LOG.warn(
                "a checkpoint failed and will be repeated; the log grows until one succeeds, so fix the cause if this recurs: {}",
                failure.getMessage(),
                pauseAfterFailureNanos == 0 ? failure.getCause() : null);
        pauseAfterFailureNanos = Math.clamp(2 * pauseAfterFailureNanos, MIN_PAUSE_NANOS, MAX_PAUSE_AFTER_FAILURE_NANOS);
        dueAt = clock.getAsLong() + pauseAfterFailureNanos;
    }

    private void postpone(StorageException.NoSpace full, long begin) {
        if (shortage().isEmpty()) {
            LOG.warn("postponing a checkpoint, and will refuse writes if the log grows much: {}", full.getMessage());
        }
        space.postponeCheckpoint(String.valueOf(full.getMessage()));
        long end = clock.getAsLong();
        dueAt = end + Math.max(MIN_PAUSE_NANOS, OutgoingSnapshots.PAUSE_PER_ATTEMPT * (end - begin));
    }
}
