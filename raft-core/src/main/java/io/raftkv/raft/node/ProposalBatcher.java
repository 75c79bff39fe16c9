package io.raftkv.raft.node;

import io.raftkv.raft.core.Raft;

/**
 * Decides how long a leader on an overloaded {@link Host} holds proposals back, to append them as one batch. For the core, that is
 * only a slow network.
 *
 * <p>A single group forms large batches by itself, because its requests queue up. If the load is spread over many groups,
 * they queue in the threads and connections that the groups share, and each pays for its own messages and writes. So a
 * leader measures how much longer its commits take than its fastest one, which is the time spent in those queues. It
 * waits for a multiple of that time, at most a third of the election timeout, and so moves the queue to where it forms
 * batches.
 *
 * <p>A proposal does not wait if it is alone, the previous one was too, and that one is committed. So a single client that
 * waits for each answer is not delayed.
 */
final class ProposalBatcher {

    /** A leader may wait this many times as long as its commits queue. At 4 batches stay small, at 20 processors idle. */
    private static final int FACTOR = 12;

    /** A larger batch would save little more. */
    private static final int FULL_PROPOSALS = 128;

    private static final long FULL_BYTES = 256 << 10;

    /** A shorter wait costs more for its timer than it saves. */
    private static final long SHORTEST_NANOS = 8_000_000;

    private static final long NEVER = LoopBody.WHEN_WOKEN;

    private final Host host;
    private final Raft raft;

    /** The entry whose commit is being timed, or 0, and when it was appended. */
    private long timedIndex;

    private long timedSince;

    private long fastestNanos = Long.MAX_VALUE;

    /** A moving average of the time by which commits were slower than the fastest. */
    private long queuedNanos;

    private int lastBatch;
    private long lastBatchAt;
    private long endsAt = NEVER;

    ProposalBatcher(Host host, Raft raft) {
        this.host = host;
        this.raft = raft;
    }

    /** Whether this node could hold proposals back now. */
    boolean mayHoldBack() {
        return raft.isLeader() && !raft.isHandingOver() && wantedNanos() >= SHORTEST_NANOS;
    }

    private long wantedNanos() {
        return Math.min(FACTOR * queuedNanos, longestNanos());
    }

    private long longestNanos() {
        return raft.config().electionTimeout().toNanos() / 3;
    }

    /** See {@link Pacing#holdsBack}. */
    boolean holdsBack(long now, int proposals, long bytes) {
        if (proposals == 0) {
            endsAt = NEVER;
            return false;
        }
        boolean hasCompany = proposals > 1
                || lastBatch > 1
                || raft.log().commitIndex() < raft.log().lastIndex();
        boolean mayWait = mayHoldBack() && hasCompany && proposals < FULL_PROPOSALS && bytes < FULL_BYTES;
        if (mayWait && endsAt == NEVER) {
            endsAt = host.nextBatchTime(now, wantedNanos());
        }
        if (mayWait && now < endsAt) {
            return true;
        }
        lastBatch = proposals;
        lastBatchAt = now;
        endsAt = NEVER;
        return false;
    }

    /**
     * When the loop must run for the core's timers or for the next batch. Between two batches that follow each other
     * closely, a heartbeat would only wake the followers, so the timers wait for the second one.
     */
    long nextDeadline(long ofCore) {
        boolean followsClosely = endsAt != NEVER && endsAt - lastBatchAt <= longestNanos();
        return followsClosely ? endsAt : Math.min(endsAt, ofCore);
    }

    /** Times the commits. Must be called at the end of each turn. */
    void observe(long now) {
        if (!raft.isLeader()) {
            timedIndex = 0;
            fastestNanos = Long.MAX_VALUE;
            queuedNanos = 0;
            return;
        }
        if (timedIndex != 0 && raft.log().commitIndex() >= timedIndex) {
            long took = now - timedSince;
            fastestNanos = Math.min(fastestNanos, took);
            queuedNanos += (took - fastestNanos - queuedNanos) / 4;
            timedIndex = 0;
        }
        if (timedIndex == 0 && raft.log().commitIndex() < raft.log().lastIndex()) {
            timedIndex = raft.log().lastIndex();
            timedSince = now;
        }
    }
}
