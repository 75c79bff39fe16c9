package io.raftkv.raft.internal.node.pipeline;

import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.Input;
import io.raftkv.raft.core.InstallSnapshot;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.internal.node.snapshot.SnapshotLoop;
import io.raftkv.raft.node.RaftStatus;
import java.util.List;

/**
 * Hands the core's {@link Effects} to the network and to the other stages, and brings their results back. All its work runs on the
 * consensus loop: the methods of the two listeners only queue it.
 */
final class EffectDispatcher<R> implements LogWriter.Listener, SnapshotLoop.Listener {

    /**
     * Gives access to the stages. They report to this object, so they are created after it and cannot be passed to its
     * constructor.
     */
    private final Pipeline<R> parts;

    /** The highest commit index that the core has reported. Entries up to here may be applied. */
    private long commitIndex;

    /** Whether the state machine was asked to make its state durable and has not finished yet. */
    private boolean persisting;

    EffectDispatcher(Pipeline<R> parts) {
        this.parts = parts;
    }

    void dispatch(Effects effects, long now) {
        effects.messages().forEach(parts.environment.transport()::send);
        write(effects, now);
        sendSnapshots(effects, now);
        parts.requests.carryOut(effects, now);
        apply(effects, now);
        if (parts.storesState && parts.compaction.isTimeToCheckPressure(now)) {
            parts.snapshots.checkPressure(parts.compaction.logBytes());
        }
    }

    private void write(Effects effects, long now) {
        UnfinishedWrites unfinishedWrites = parts.unfinishedWrites;
        boolean isDiskIdle = effects.writes().isEmpty() && unfinishedWrites.isEmpty();
        List<Message> whenDurable =
                parts.interceptors.outbound(effects.messagesWhenDurable(), isWriting(), isDiskIdle, now);
        unfinishedWrites.begin(effects.writes(), whenDurable);
        parts.interceptors.submittedWrites(isWriting(), now);
        parts.diskStall.observe(unfinishedWrites.lastIndexNotCovered(), now);
        for (Effects.ReadEntries request : effects.entriesToRead()) {
            parts.writer.submit(new LogWriter.Job.ReadForPeer(request));
        }
    }

    private void sendSnapshots(Effects effects, long now) {
        if (effects.snapshotWanted()) {
            parts.snapshots.take(parts.raft.log().firstIndex() - 1);
        }
        for (InstallSnapshot request : effects.snapshotsToSend()) {
            parts.snapshots.send(request, now);
        }
    }

    private void apply(Effects effects, long now) {
        commitIndex = Math.max(commitIndex, effects.commitIndex());
        parts.interceptors.beforeApplying(parts.unfinishedWrites.lastIndexNotCovered());
        parts.applyQueue.handOver(Math.min(commitIndex, parts.unfinishedWrites.lastIndexNotCovered()), parts.requests);
        if (!persisting
                && (parts.applyQueue.isTimeToPersist(parts.config.persistEvery())
                        || (!parts.storesState && parts.compaction.isTimeToShorten(now)))) {
            persisting = true;
            var _ = parts.snapshots.persist();
        }
    }

    boolean isWriting() {
        return !parts.unfinishedWrites.isEmpty();
    }

    /** Sets whether the log writer measures the disk's free space periodically. */
    void watchFreeSpace(boolean watches) {
        parts.writer.watchSpace(watches);
    }

    // Called by the log writer.

    @Override
    public void finishedWrites(int count, List<Message> toSelf) {
        parts.inbox.complete(() -> {
            long install = parts.unfinishedWrites.finish(count);
            parts.interceptors.finishedWrites(isWriting(), parts.environment.nanoTime());
            if (install > 0) {
                parts.snapshots.install(install);
            }
            toSelf.forEach(message -> parts.step(new Input.MessageReceived(message)));
        });
    }

    @Override
    public void report(Input input) {
        parts.inbox.complete(() -> parts.step(input));
    }

    @Override
    public void readToApply(List<LogEntry> entries) {
        parts.inbox.complete(() -> parts.applyQueue.fetched(entries, parts.requests));
    }

    // Called by the snapshot loop.

    @Override
    public void persisted(long index, boolean retainsLeast) {
        parts.inbox.complete(() -> {
            persisting = false;
            parts.compaction.compact(index, retainsLeast);
        });
    }

    @Override
    public void takenForRepair(long follower, long index) {
        parts.inbox.complete(() -> {
            Raft raft = parts.raft;
            if (raft.isLeader()
                    && index >= raft.log().firstIndex() - 1
                    && index <= raft.log().commitIndex()) {
                parts.snapshots.send(
                        new InstallSnapshot(
                                raft.self(),
                                follower,
                                raft.currentTerm(),
                                raft.log().snapshotAt(index)),
                        parts.environment.nanoTime());
            }
        });
    }

    @Override
    public void snapshotArrived(InstallSnapshot request, boolean isForRepair) {
        parts.inbox.complete(() -> {
            parts.interceptors.inboundSnapshot(request);
            long logStart = parts.raft.log().firstIndex() - 1;
            parts.step(new Input.MessageReceived(request));
            boolean wanted = parts.raft.log().firstIndex() - 1 > logStart;
            long index = request.snapshot().lastIncluded().index();
            if (wanted) {
                parts.applyQueue.beginInstall(parts.raft.log().firstIndex() - 1, parts.requests);
            } else if (isForRepair
                    && index >= logStart
                    && index <= parts.raft.log().commitIndex()) {
                parts.applyQueue.rewindTo(index, () -> parts.snapshots.install(index));
            } else {
                parts.snapshots.notNeeded(request);
            }
        });
    }

    @Override
    public void snapshotInstalled() {
        parts.inbox.complete(parts.applyQueue::installed);
    }

    @Override
    public RaftStatus status() {
        return parts.status();
    }
}
