package io.raftkv.raft.internal.node.snapshot;

import io.raftkv.raft.core.Input;
import io.raftkv.raft.core.InstallSnapshot;
import io.raftkv.raft.core.PeerProgress;
import io.raftkv.raft.internal.node.status.RaftMetrics;
import io.raftkv.raft.internal.storage.FreeSpace;
import io.raftkv.raft.node.Environment;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.node.StateMachine;
import io.raftkv.raft.node.StoredStateMachine;
import io.raftkv.raft.snapshot.Snapshot;
import io.raftkv.raft.snapshot.SnapshotPart;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.raft.transport.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends snapshots to other servers (P 7). It keeps the latest snapshot for a while after it was sent, in case the
 * follower returns and needs it again. A snapshot is closed when a newer one has replaced it and it is no longer being
 * sent.
 */
final class OutgoingSnapshots {

    /** The name is part of the log format. */
    private static final Logger LOG = LoggerFactory.getLogger("io.raftkv.raft.node.OutgoingSnapshots");

    /** How long an unused snapshot is kept, as a multiple of {@code giveUpAfter}. */
    private static final long KEPT_FOR = 6;

    private static final long CHECK_DISK_NANOS = 1_000_000_000;

    /** A longer time might overflow a deadline. */
    private static final long YEAR_NANOS = Duration.ofDays(365).toNanos();

    /**
     * The pause before another attempt to take a snapshot, as a multiple of the last attempt's duration. An attempt may write
     * much data in vain.
     */
    static final long PAUSE_PER_ATTEMPT = 10;

    private final StateMachine<?> stateMachine;
    private final RaftNodeConfig.Snapshots config;
    private final FreeSpace space;
    private final Transport transport;
    private final LongSupplier clock;
    private final SnapshotLoop.Listener listener;
    private final RaftMetrics metrics;

    private long wantedFrom;

    /** Whether the core has requested a snapshot since the last attempt to take one. */
    private boolean isNewlyWanted;

    /** The followers that have asked for a snapshot since then, because their state differs. */
    private final Set<Long> toRepair = new TreeSet<>();

    /** Until then, such followers get the latest snapshot. They repeat their request while it is being taken. */
    private long renewForRepairAt = Long.MIN_VALUE;

    /** Whether the last attempt had no disk space, or the state has refused it. */
    private boolean isPostponed;

    private long retryAt;

    private @Nullable Snapshot taken;
    private long takenUsedAt;
    private long takingNanos;

    /** When the latest snapshot is replaced because it keeps being declined: after deletions, a new one may be small enough. */
    private long renewAt = LoopBody.WHEN_WOKEN;

    /** The latest snapshot, and earlier ones that are still being sent. */
    private final List<Snapshot> open = new ArrayList<>();

    private final Map<Long, OutgoingSnapshot> outgoing = new HashMap<>();

    OutgoingSnapshots(
            StateMachine<?> stateMachine,
            RaftNodeConfig.Snapshots config,
            FreeSpace space,
            Environment environment,
            SnapshotLoop.Listener listener,
            RaftMetrics metrics) {
        this.stateMachine = stateMachine;
        this.config = config;
        this.space = space;
        this.transport = environment.transport();
        this.clock = environment::nanoTime;
        this.listener = listener;
        this.metrics = metrics;
    }

    /** How long a leader keeps an unused snapshot, and so how long a transfer can be resumed. */
    static long keptNanos(RaftNodeConfig.Snapshots config) {
        return KEPT_FOR * Math.min(config.giveUpAfter().toNanos(), YEAR_NANOS);
    }

    /**
     * The core needs a snapshot that includes the entry at {@code index}, or there would be a gap between it and the
     * log.
     */
    void want(long index) {
        wantedFrom = index;
        isNewlyWanted = true;
    }

    /** A follower needs a snapshot although its log is complete. */
    void wantForRepair(long follower) {
        if (!outgoing.containsKey(follower)) {
            toRepair.add(follower);
        }
    }

    /** When {@link #take} must be called, in nanoseconds. */
    long takeAt() {
        if (isPostponed) {
            return retryAt;
        }
        return isNewlyWanted || !toRepair.isEmpty() ? Long.MIN_VALUE : LoopBody.WHEN_WOKEN;
    }

    /** Takes the snapshot that is wanted, unless the latest one reaches far enough. */
    void take(long now) {
        // The core requests a snapshot only once, so a retry after a full disk checks whether a follower still needs
        // it.
        boolean isWanted = isNewlyWanted
                || listener.status().progress().stream().anyMatch(peer -> peer.state() == PeerProgress.State.SNAPSHOT);
        isNewlyWanted = false;
        var followers = List.copyOf(toRepair);
        toRepair.clear();
        try {
            if (!followers.isEmpty()) {
                takeForRepair(followers, now);
            }
            if (isWanted) {
                listener.report(new Input.SnapshotTaken(latest(now).manifest().lastIncludedIndex()));
            }
            isPostponed = false;
        } catch (StorageException.NoSpace | StorageException.SaveFailed e) {
            if (!isPostponed) {
                LOG.warn("cannot take a snapshot for a follower that is behind, will keep trying: {}", e.getMessage());
            }
            isPostponed = true;
            if (e instanceof StorageException.NoSpace) {
                space.countRefusal(FreeSpace.Use.SNAPSHOT);
            }
            long end = clock.getAsLong();
            retryAt = end + Math.max(config.giveUpAfter().toNanos(), PAUSE_PER_ATTEMPT * (end - now));
        }
    }

    /** A follower cannot use a snapshot that is older than its own checkpoint. */
    private void takeForRepair(List<Long> followers, long now) {
        boolean renews = now >= renewForRepairAt;
        if (renews) {
            wantedFrom = Math.max(wantedFrom, stateMachine.appliedIndex());
        }
        long index = latest(now).manifest().lastIncludedIndex();
        if (renews) {
            renewForRepairAt = clock.getAsLong() + takingNanos;
        }
        followers.forEach(follower -> listener.takenForRepair(follower, index));
    }

    private boolean hasDiverged() {
        return stateMachine instanceof StoredStateMachine<?> stored && stored.hasDiverged();
    }

    private Snapshot latest(long now) {
        Snapshot snapshot = taken;
        if (snapshot == null
                || hasDiverged()
                || snapshot.manifest().lastIncludedIndex() < wantedFrom
                || now >= renewAt) {
            retireTaken();
            snapshot = stateMachine instanceof StoredStateMachine<?> stored
                    ? stored.snapshotForFollower()
                    : stateMachine.snapshot();
            takingNanos = clock.getAsLong() - now;
            open.add(snapshot);
            taken = snapshot;
        }
        takenUsedAt = clock.getAsLong(); // taking it may have lasted
        return snapshot;
    }

    /** Starts to send the latest snapshot, if it is still the one that the core refers to. */
    void send(InstallSnapshot request, long now) {
        Snapshot snapshot = taken;
        long wanted = request.snapshot().lastIncluded().index();
        if (snapshot == null || snapshot.manifest().lastIncludedIndex() != wanted) {
            listener.report(new Input.SnapshotTransferEnded(request));
            return;
        }
        OutgoingSnapshot former =
                outgoing.put(request.to(), new OutgoingSnapshot(request, snapshot, config, transport, now));
        if (former != null) {
            listener.report(new Input.SnapshotTransferEnded(former.request()));
        }
        LOG.info(
                "sending a snapshot to={} lastIncludedIndex={} bytes={}",
                Long.toHexString(request.to()),
                wanted,
                snapshot.manifest().totalBytes());
    }

    /** A server has received everything before an offset. */
    void progress(SnapshotPart.Progress progress, long now) {
        OutgoingSnapshot transfer = transferOf(progress);
        if (transfer != null) {
            transfer.progress(progress.offset(), now);
            if (transfer.takeReport(now)) {
                LOG.info(
                        "snapshot transfer goes on to={} acknowledgedBytes={} bytes={}",
                        Long.toHexString(progress.from()),
                        transfer.acknowledged(),
                        transfer.snapshot().manifest().totalBytes());
            }
            renewAt = LoopBody.WHEN_WOKEN;
        }
    }

    /** A server declined the snapshot that it was offered. */
    void declined(SnapshotPart.Declined declined, long now) {
        OutgoingSnapshot transfer = transferOf(declined);
        if (transfer != null) {
            LOG.info(
                    "follower declined the snapshot server={} reason=\"{}\"",
                    Long.toHexString(declined.from()),
                    declined.reason());
            transfer.declined(now);
            renewAt = Math.min(renewAt, now + Math.max(keptNanos(config), PAUSE_PER_ATTEMPT * takingNanos));
        }
    }

    private @Nullable OutgoingSnapshot transferOf(SnapshotPart answer) {
        OutgoingSnapshot transfer = outgoing.get(answer.from());
        return transfer != null && transfer.snapshot().manifest().id() == answer.snapshotId() ? transfer : null;
    }

    /** Sends as much as the windows and the rate limit allow. Returns when to call it again, in nanoseconds. */
    long run(long now) {
        if (hasDiverged()) {
            outgoing.values().forEach(transfer -> listener.report(new Input.SnapshotTransferEnded(transfer.request())));
            close();
        }
        long next = LoopBody.WHEN_WOKEN;
        Iterator<OutgoingSnapshot> all = outgoing.values().iterator();
        while (all.hasNext()) {
            OutgoingSnapshot transfer = all.next();
            next = Math.min(next, transfer.run(now));
            if (transfer.hasEnded()) {
                all.remove();
                takenUsedAt = now;
                reportEnd(transfer);
                listener.report(new Input.SnapshotTransferEnded(transfer.request()));
            }
        }
        open.removeIf(this::closeIfUnused);
        if (taken != null && !isBeingSent(taken) && !(stateMachine instanceof StoredStateMachine<?>)) {
            next = Math.min(next, releaseIfDiskIsFull(now));
        }
        if (taken != null && outgoing.isEmpty()) {
            long closeAt = takenUsedAt + keptNanos(config);
            if (now >= closeAt) {
                retireTaken();
            } else {
                next = Math.min(next, closeAt);
            }
        }
        return next;
    }

    /**
     * A snapshot may keep the very files that a state machine has replaced to free space. One that has been declined or is no longer
     * needed is therefore given up on a nearly full disk. Returns when to call it again, in nanoseconds.
     */
    private long releaseIfDiskIsFull(long now) {
        if (now - takenUsedAt < CHECK_DISK_NANOS || !space.isNearReserve()) {
            return now + CHECK_DISK_NANOS;
        }
        retireTaken();
        isPostponed = true;
        retryAt = now + Math.max(config.giveUpAfter().toNanos(), PAUSE_PER_ATTEMPT * takingNanos);
        return LoopBody.WHEN_WOKEN;
    }

    private boolean isBeingSent(Snapshot snapshot) {
        return outgoing.values().stream()
                .anyMatch(transfer -> transfer.snapshot().equals(snapshot) && !transfer.isDeclined());
    }

    private void reportEnd(OutgoingSnapshot transfer) {
        String to = Long.toHexString(transfer.request().to());
        long index = transfer.snapshot().manifest().lastIncludedIndex();
        long bytes = transfer.snapshot().manifest().totalBytes();
        if (transfer.isComplete()) {
            metrics.snapshotSent(bytes);
            LOG.info("snapshot sent to={} lastIncludedIndex={} bytes={}", to, index, bytes);
        } else {
            metrics.snapshotGivenUp(transfer.acknowledged());
            LOG.warn(
                    "snapshot transfer stopped, will resume when the follower answers again to={}"
                            + " lastIncludedIndex={} acknowledgedBytes={} bytes={}",
                    to,
                    index,
                    transfer.acknowledged(),
                    bytes);
        }
    }

    /** Gives up the snapshot that is kept for later, as soon as nobody receives it. Returns whether that has freed space now. */
    boolean releaseUnused() {
        int before = open.size();
        if (outgoing.isEmpty() || renewAt != LoopBody.WHEN_WOKEN) {
            retireTaken();
        }
        return open.size() < before;
    }

    /** Gives up the latest snapshot, as soon as nobody receives it. */
    void retireTaken() {
        taken = null;
        renewAt = LoopBody.WHEN_WOKEN;
        open.removeIf(this::closeIfUnused);
    }

    private boolean closeIfUnused(Snapshot snapshot) {
        if (snapshot.equals(taken) || isBeingSent(snapshot)) {
            return false;
        }
        snapshot.close();
        return true;
    }

    /** Ends all transfers. */
    void close() {
        outgoing.clear();
        retireTaken();
    }
}
