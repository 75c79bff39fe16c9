package io.raftkv.raft.internal.node.interceptor;

import io.raftkv.raft.core.AppendEntries;
import io.raftkv.raft.core.AppendEntriesResponse.Accepted;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.Notice;
import io.raftkv.raft.core.PeerProgress;
import io.raftkv.raft.core.Raft;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps votes and the leadership from servers that have stored the log, but cannot use it yet, because they replay it or open a
 * snapshot. The core knows only what is stored. Used only by the consensus loop.
 *
 * <ul>
 *   <li>A server without a vote acknowledges only what it has applied while it is behind, so it does not count as caught up (D 4.2.1).
 *   <li>A voter that is behind sends a {@link Notice} with each heartbeat, and a transfer to any voter prefers
 *       another one.
 *   <li>A server that wins an election while it replays passes the leadership on.
 * </ul>
 */
public final class ApplyLag {
    private final Raft raft;
    private final LongSupplier appliedIndex;
    private final Runnable reportNextBatch;
    private final Consumer<Message> network;
    private final long heartbeatNanos;
    private final long timeoutNanos;

    /** When each follower's last notice arrived, in nanoseconds. Usually empty. */
    private final Map<Long, Long> noticedAt = new HashMap<>();

    /** An index that was committed at {@link #markedAt}. It moves on when it has been applied. */
    private long mark;

    private long markedAt;
    private long nextNotice = Long.MIN_VALUE;

    /** The last term that this server has led, the last entry before that term, and when it must have applied that. */
    private long ledTerm;

    private long inheritedIndex;
    private long handOverAt;

    /** The highest acknowledgement that was lowered and has not been repeated, and the index that the leader got instead. */
    private @Nullable Accepted withheld;

    private long loweredTo;

    /** @param reportNextBatch asks for a turn of the consensus loop when more has been applied */
    public ApplyLag(Raft raft, LongSupplier appliedIndex, Runnable reportNextBatch, Consumer<Message> network) {
        this.raft = raft;
        this.appliedIndex = appliedIndex;
        this.reportNextBatch = reportNextBatch;
        this.network = network;
        this.heartbeatNanos = raft.config().heartbeatInterval().toNanos();
        this.timeoutNanos = raft.config().electionTimeout().toNanos();
    }

    /** Whether the core gets this message of a peer. Exchanges the notices. */
    boolean admits(Message message, long now) {
        if (message instanceof Notice notice && notice.kind() == Notice.Kind.APPLYING_SLOWLY) {
            noticedAt.values().removeIf(time -> now - time > timeoutNanos);
            noticedAt.put(message.from(), now);
            return false;
        }
        if (message instanceof AppendEntries && isBehindFor(2 * heartbeatNanos, now) && now >= nextNotice) {
            nextNotice = now + heartbeatNanos;
            network.accept(Notice.inResponseTo(message, Notice.Kind.APPLYING_SLOWLY));
        }
        return true;
    }

    private boolean isBehindFor(long nanos, long now) {
        if (appliedIndex.getAsLong() >= mark) {
            mark = raft.log().commitIndex();
            markedAt = now;
        }
        return now - markedAt > nanos;
    }

    /**
     * Lowers the acknowledgements of a server without a vote. Once it has applied all that is committed, it acknowledges the rest, too,
     * because the leader may already count it as a voter.
     *
     * <p>A lowered acknowledgement is repeated as soon as more is applied. Otherwise the leader would hold back its commit index, and
     * with a full window its entries, until the next heartbeat. Must be called in each turn, even without messages.
     */
    public List<Message> limitAcks(List<Message> messages) {
        boolean hasVote = raft.configuration().isVoter(raft.self()) || raft.isLeader();
        if (withheld == null && (hasVote || messages.isEmpty())) {
            return messages;
        }
        reportNextBatch.run(); // first, or a batch that ends just now would cause no further turn
        long applied = appliedIndex.getAsLong();
        long limit = hasVote || applied >= raft.log().commitIndex() ? Long.MAX_VALUE : applied;
        var acks = new ArrayList<>(messages);
        if (withheld != null && limit > loweredTo) {
            if (withheld.term() == raft.currentTerm()) { // a later leader may have replaced the entries
                acks.addFirst(withheld);
            }
            withheld = null;
        }
        acks.replaceAll(
                message -> message instanceof Accepted ack && ack.matchIndex() > limit ? lower(ack, limit) : message);
        return acks;
    }

    private Accepted lower(Accepted ack, long matchIndex) {
        // The answer to a heartbeat may cover less than an earlier one, while the leader probes.
        if (withheld == null || withheld.term() != ack.term() || withheld.matchIndex() <= ack.matchIndex()) {
            withheld = ack;
        }
        loweredTo = matchIndex;
        return new Accepted(ack.from(), ack.to(), ack.term(), ack.round(), matchIndex);
    }

    /** Whether the leader has been told less than this server has stored. */
    boolean withholdsAck() {
        return withheld != null;
    }

    /** The target of a transfer to any voter; 0 lets the core choose, if no voter is behind or all are. */
    public long successor(long now) {
        return noticedAt.keySet().stream().anyMatch(peer -> isBehind(peer, now)) ? furthestReadyVoter(now) : 0;
    }

    /** The voter that should take over now, because this leader still replays the entries of earlier terms; otherwise 0. */
    public long replacement(long now) {
        if (!raft.isLeader()) {
            return 0;
        }
        if (ledTerm != raft.currentTerm()) {
            ledTerm = raft.currentTerm();
            inheritedIndex = raft.log().lastIndex() - 1;
            handOverAt = now + 2 * timeoutNanos;
        }
        if (raft.log().commitIndex() < inheritedIndex) {
            handOverAt = now + 2 * timeoutNanos; // it cannot apply them yet
        }
        if (appliedIndex.getAsLong() >= inheritedIndex || now < handOverAt) {
            return 0;
        }
        handOverAt = now + 2 * timeoutNanos;
        return furthestReadyVoter(now);
    }

    private long furthestReadyVoter(long now) {
        return raft.progress().stream()
                .filter(peer -> raft.configuration().voters().contains(peer.server()) && !isBehind(peer.server(), now))
                .filter(peer ->
                        peer.state() == PeerProgress.State.REPLICATE && now - peer.lastContactNanos() < timeoutNanos)
                .max(Comparator.comparingLong(PeerProgress::matchIndex))
                .map(PeerProgress::server)
                .orElse(0L);
    }

    private boolean isBehind(long peer, long now) {
        Long time = noticedAt.get(peer);
        return time != null && now - time <= timeoutNanos;
    }
}
