package io.raftkv.raft.internal.node.interceptor;

import io.raftkv.raft.core.Input;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.PreVote;
import io.raftkv.raft.core.PreVoteResponse;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.core.RequestVoteResponse;
import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.node.LoopBody;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Keeps elections from failing over their timing. It only delays ticks, drops pre-votes and repeats hints, all of which the core
 * tolerates at any moment. Used only by the consensus loop.
 *
 * <p><b>Slow votes.</b> The paper assumes that a vote takes much less than an election timeout (P 5.6). With slow disks or links, each
 * candidate would give up before its votes arrive. So a server without a leader waits while its disk works, and longer afterwards if
 * its own vote was slow to write, or if votes have come too late.
 *
 * <p><b>Split votes.</b> Random timeouts keep candidates apart (P 5.2), but all followers notice a dead leader's broken connections at
 * the same moment. So after that hint, they support only the best pre-candidate: the one with the most up-to-date log, and then the
 * lowest id. If that one fails, the next election timeout restores the usual rules.
 */
public final class ElectionTiming {
    private static final int MAX_FIRST_BACKOFF_TIMEOUTS = 3;

    private static final int MAX_BACKOFF_TIMEOUTS = 16;
    private static final long NOT_WRITING = Long.MIN_VALUE;

    private final Raft raft;
    private final RandomGenerator random;
    private final Consumer<Input> step;
    private final long timeoutNanos;

    /** When the disk began the writes of this election that it has not finished. */
    private long writingSince = NOT_WRITING;

    /** Whether the disk has been busy since before the leader was lost. Such a stall says nothing about the time of a vote. */
    private boolean isWritingForLeader;

    /** An election timeout after the last slow write, whose own time must not count. */
    private long notBefore = Long.MIN_VALUE;

    /** The least by which a tick is delayed while there is no leader. */
    private long backoffNanos;

    /** A random further delay. It grows with the backoff, or slow servers would always stand at the same time (P 5.2). */
    private long jitterNanos;

    /** The last term in which this server gave up as a candidate; 0 once a late answer has been counted. */
    private long abandonedTerm;

    /** The best pre-candidate since the hint, which may be this server; null without a hint. */
    private @Nullable PreVote best;

    /** The leader that the last hint was about, and its term. */
    private long suspect;

    private long termOfSuspect;

    public ElectionTiming(Raft raft, RandomGenerator random, Consumer<Input> step) {
        this.random = random;
        this.raft = raft;
        this.step = step;
        this.timeoutNanos = raft.config().electionTimeout().toNanos();
    }

    /** When {@link #tick} is due, in nanoseconds. */
    public long nextTick() {
        if (raft.leader() != 0) {
            return raft.nextDeadline();
        }
        return writingSince == NOT_WRITING
                ? Math.max(raft.nextDeadline(), notBefore) + backoffNanos + jitterNanos
                : LoopBody.WHEN_WOKEN;
    }

    public void tick() {
        best = null;
        if (raft.leader() == 0) {
            backOff(backoffNanos);
        }
        if (raft.role() == RoleName.CANDIDATE) {
            abandonedTerm = raft.currentTerm();
        }
        step.accept(new Input.Tick());
    }

    /** Must be called whenever the disk has been given writes, or has finished some. */
    public void observeDisk(boolean isWriting, long now) {
        if (raft.leader() != 0) {
            writingSince = NOT_WRITING;
            isWritingForLeader = isWriting;
            if (backoffNanos > 0 && raft.log().termAt(raft.log().commitIndex()) == raft.currentTerm()) {
                backoffNanos = 0;
                jitterNanos = 0;
                notBefore = Long.MIN_VALUE;
            }
        } else if (isWriting && writingSince == NOT_WRITING) {
            writingSince = now;
        } else if (!isWriting && writingSince != NOT_WRITING) {
            boolean wasSlow =
                    now - writingSince > raft.config().heartbeatInterval().toNanos();
            if (wasSlow && isWritingForLeader) {
                notBefore = now + random.nextLong(timeoutNanos); // all disks may have come back at the same moment
            } else if (wasSlow) {
                notBefore = now + timeoutNanos;
                // A voter may need two such writes. But a single stall must not cause a long wait, so grow in steps.
                backOff(Math.min(
                        2 * (now - writingSince),
                        Math.max(2 * backoffNanos, MAX_FIRST_BACKOFF_TIMEOUTS * timeoutNanos)));
            }
            writingSince = NOT_WRITING;
        }
        isWritingForLeader &= isWriting;
    }

    private void backOff(long nanos) {
        backoffNanos = Math.clamp(nanos, backoffNanos, MAX_BACKOFF_TIMEOUTS * timeoutNanos);
        jitterNanos = backoffNanos == 0 ? 0 : random.nextLong(2 * backoffNanos);
    }

    /** A peer refuses connections. */
    public void suspect(long peer) {
        if (peer == raft.leader()) {
            suspect = peer;
            termOfSuspect = raft.currentTerm();
            best = new PreVote(
                    raft.self(), raft.self(), raft.currentTerm(), raft.log().last());
        }
        if (peer == suspect && termOfSuspect == raft.currentTerm()) {
            step.accept(new Input.LeaderUnreachable());
        }
    }

    /** Whether the core gets this message of a peer. */
    boolean admits(Message message) {
        if (message instanceof RequestVoteResponse && message.term() <= abandonedTerm && raft.leader() == 0) {
            abandonedTerm = 0;
            backOff(2 * Math.max(backoffNanos, timeoutNanos));
        }
        PreVote favorite = best;
        if (favorite == null || message.term() != favorite.term() || raft.role() != RoleName.PRE_CANDIDATE) {
            return true;
        }
        boolean isBest = favorite.from() == raft.self();
        if (!(message instanceof PreVote request)) {
            return isBest || !(message instanceof PreVoteResponse);
        }
        if (isAtLeastAsGood(request, favorite)) {
            best = request;
            return true;
        }
        if (isBest) {
            step.accept(new Input.LeaderUnreachable()); // the sender no longer protects the leader, so ask again
        }
        return false;
    }

    private static boolean isAtLeastAsGood(PreVote one, PreVote other) {
        return one.lastLog().equals(other.lastLog())
                ? one.from() <= other.from()
                : one.lastLog().isAtLeastAsUpToDateAs(other.lastLog());
    }
}
