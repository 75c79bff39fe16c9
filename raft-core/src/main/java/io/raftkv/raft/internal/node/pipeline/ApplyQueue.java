package io.raftkv.raft.internal.node.pipeline;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.Log;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.PersistentState;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.internal.node.request.ClientRequests;
import io.raftkv.raft.internal.node.status.Removals;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.node.StateMachine;
import io.raftkv.raft.storage.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Hands committed entries to the applier in order, each once unless the state is {@linkplain #rewindTo rewound}.
 * It takes them from memory, or from disk if they are no
 * longer in memory, as after a restart. It never hands over more than the applier can queue, so a slow state machine
 * does not exhaust the memory.
 */
final class ApplyQueue<R> {

    private static final long MAX_BATCH_BYTES = 1 << 20;

    /**
     * How much is read from disk between two fsyncs. It must be more than one fsync covers, or an applier that has
     * fallen behind on a busy disk would never catch up.
     */
    private static final long MAX_FETCHED_BYTES = 8 << 20;

    /** The multiples of the golden ratio, modulo 1, are far apart for any run of ids. */
    private static final long GOLDEN_FRACTION = 0x9E37_79B9_7F4A_7C15L;

    private record Rewind(long index, Runnable install) {}

    private final Log log;
    private final long self;
    private final Applier<R> applier;
    private final LogWriter writer;
    private final Removals removals;
    private long handedOver;
    private boolean fetching;
    private @Nullable Rewind rewind;

    /** The entries up to here were handed over before the last rewind. */
    private long repeatedUpTo;

    /**
     * Whether a snapshot that covers everything up to {@code handedOver} is being installed. Until then nothing is
     * handed over.
     */
    private boolean installing;

    /** Bytes and entries handed over since the state machine was last asked to make its state durable. */
    private long bytesSincePersisting;

    private long entriesSincePersisting;

    ApplyQueue(Log log, long appliedIndex, long self, Applier<R> applier, LogWriter writer, Removals removals) {
        this.log = log;
        this.handedOver = appliedIndex;
        this.self = self;
        this.applier = applier;
        this.writer = writer;
        this.removals = removals;
    }

    /**
     * The state machine's applied index when the node starts. If the log begins with a snapshot that the state machine
     * has not installed yet, installs it first.
     */
    static long appliedIndex(StateMachine<?> stateMachine, PersistentState state) {
        long logStart = state.snapshot().lastIncluded().index();
        long appliedIndex = stateMachine.appliedIndex();
        if (appliedIndex >= logStart) {
            return appliedIndex;
        }
        try {
            Applier.install(stateMachine, logStart);
        } catch (StorageException failed) {
            if (failed.isLostData() || failed.getClass() != StorageException.class) {
                throw failed; // its message already tells the operator what to do
            }
            throw new StorageException(
                    "the state ends at entry " + appliedIndex + ", the log begins after entry " + logStart
                            + ", and no snapshot could be installed between them (if the state was deleted or replaced,"
                            + " see 'A lost disk' in raft-core/docs/membership.md): " + failed.getMessage(),
                    failed);
        }
        return logStart;
    }

    /**
     * The same configuration with a larger cache. The core's cache also holds uncommitted entries, and this server's
     * disk may lag behind the other servers' by as much again. With capacity for both, committed entries are still in
     * memory when this server's disk has them and they can be applied. A small cache is at most doubled.
     */
    static RaftConfig withCacheForUnapplied(RaftConfig config) {
        RaftConfig.Windows windows = config.windows();
        return config.withWindows(new RaftConfig.Windows(
                windows.maxAppendBytes(),
                windows.maxInflightMessages(),
                windows.maxInflightBytes(),
                windows.maxUncommittedBytes(),
                windows.cacheBytes() + Math.min(windows.cacheBytes(), windows.maxUncommittedBytes())));
    }

    /** Hands over the new entries up to {@code applicableIndex}, as far as the applier's queue has capacity. */
    void handOver(long applicableIndex, ClientRequests<R> requests) {
        if (rewind != null && handedOver >= rewind.index()) {
            repeatedUpTo = Math.max(repeatedUpTo, handedOver);
            handedOver = rewind.index();
            installing = true;
            rewind.install().run();
            rewind = null;
        }
        while (handedOver < applicableIndex && !installing && !fetching && applier.takesMore()) {
            if (log.isInMemory(handedOver + 1)) {
                handOver(log.entries(handedOver + 1, applicableIndex, MAX_BATCH_BYTES), requests);
            } else {
                fetching = true;
                writer.readToApply(handedOver + 1, applicableIndex, MAX_FETCHED_BYTES);
            }
        }
    }

    /**
     * The requested entries were read from disk. They were committed before they were requested, so they are unchanged;
     * but a snapshot may have replaced them meanwhile.
     */
    void fetched(List<LogEntry> entries, ClientRequests<R> requests) {
        fetching = false;
        if (!installing && !entries.isEmpty() && entries.getFirst().index() == handedOver + 1) {
            handOver(entries, requests);
        }
    }

    private void handOver(List<LogEntry> entries, ClientRequests<R> requests) {
        var waiting = new ArrayList<@Nullable CompletableFuture<R>>(entries.size());
        for (LogEntry entry : entries) {
            boolean isNew = entry.index() > repeatedUpTo;
            waiting.add(isNew && entry.proposer() == self ? requests.committed(entry) : null);
            if (isNew && entry.type() == EntryType.CONFIGURATION) {
                removals.committed(Configuration.decode(entry.payload()));
            }
        }
        requests.commitTerm(entries.getLast().term());
        long bytes = LogEntry.sizeOf(entries);
        applier.apply(new Applier.Batch<>(entries, waiting, bytes));
        bytesSincePersisting += bytes;
        handedOver = entries.getLast().index();
        entriesSincePersisting += entries.size();
    }

    /** A snapshot will replace all entries up to {@code lastIncludedIndex}. */
    void beginInstall(long lastIncludedIndex, ClientRequests<R> requests) {
        requests.installSnapshot();
        installing = true;
        handedOver = lastIncludedIndex;
        removals.logBeginsAnew();
    }

    /**
     * A snapshot will replace the state, although the log has all entries after {@code index}. They are then handed over again.
     *
     * @param install runs when the entry at {@code index} has been handed over, so the state never gets ahead of the durable log
     */
    void rewindTo(long index, Runnable install) {
        rewind = new Rewind(index, install);
    }

    /** The snapshot is installed. */
    void installed() {
        installing = false;
    }

    /** Shortens the first interval by a part that depends on this server's id, so that the members persist at different times. */
    void stagger(RaftNodeConfig.PersistEvery every) {
        double part = (((self - 1) * GOLDEN_FRACTION) >>> Integer.SIZE) / 0x1p32;
        // After a restart, the index of the state has this shift already.
        entriesSincePersisting = Math.floorMod(handedOver + (long) (part * every.entries()), every.entries());
        bytesSincePersisting = handedOver > 1 ? 0 : (long) (part * every.bytes());
    }

    /**
     * Counts what earlier runs have applied since the last compaction. A state that became durable in another way, as at an orderly
     * stop, has not shortened the log, so a server that restarts often would otherwise never do so.
     *
     * @param logBytes of the whole log, because the size of a part is not known. That only makes the next checkpoint earlier
     */
    void countEarlierRuns(long retainedEntries, long logBytes) {
        long entries = handedOver - (log.firstIndex() - 1) - retainedEntries;
        if (entries > 0) {
            entriesSincePersisting = Math.max(entriesSincePersisting, entries);
            bytesSincePersisting = Math.max(bytesSincePersisting, logBytes);
        }
    }

    /**
     * Whether enough was handed over that the state should be made durable and the log compacted. If so, starts
     * counting anew.
     */
    boolean isTimeToPersist(RaftNodeConfig.PersistEvery every) {
        boolean isTime = entriesSincePersisting >= every.entries() || bytesSincePersisting >= every.bytes();
        if (isTime) {
            entriesSincePersisting = 0;
            bytesSincePersisting = 0;
        }
        return isTime;
    }
}
