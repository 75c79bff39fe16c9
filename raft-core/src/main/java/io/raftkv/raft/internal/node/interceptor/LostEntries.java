package io.raftkv.raft.internal.node.interceptor;

import io.raftkv.raft.core.AppendEntriesResponse.Accepted;
import io.raftkv.raft.core.AppendEntriesResponse.Rejected;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.internal.node.status.RaftMetrics;
import io.raftkv.raft.node.RaftStatus;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a leader report a follower that lacks entries which it has acknowledged: it was started from an older copy of its data,
 * or its disk ignores fsync. Raft assumes that this cannot happen, so {@code matchIndex} never falls (P Figure 2). The core
 * ignores such a follower's rejections as outdated, and the follower makes no progress until the next term, or until it
 * needs a snapshot.
 *
 * <p>Once the follower is reported, its rejections are dropped, so the core treats it as crashed. Otherwise the leader would
 * count on it when it changes the members, and would keep leading a majority that can commit nothing.
 *
 * <p>A rejection that is merely delayed is soon followed by an acceptance. So only a long run of rejections counts. Only the
 * consensus loop may call {@link #hear}.
 */
public final class LostEntries {
    /** The name is part of the log format. */
    private static final Logger LOG = LoggerFactory.getLogger("io.raftkv.raft.node.LostEntries");

    /** A follower is reported when its run has this many rejections and has lasted for an election timeout. */
    private static final int REJECTIONS = 10;

    private static final long REMINDER_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Rejections of acknowledged entries, without an acceptance between them. */
    private record Run(long term, long rejections, long heardAt, long reportAt, boolean isReported) {}

    private final Raft raft;
    private final RaftMetrics metrics;
    private final long electionTimeoutNanos;

    /** The current run of rejections of each follower, by server id. Usually empty. */
    private final Map<Long, Run> runs = new ConcurrentHashMap<>();

    public LostEntries(Raft raft, RaftMetrics metrics) {
        this.raft = raft;
        this.metrics = metrics;
        this.electionTimeoutNanos = raft.config().electionTimeout().toNanos();
    }

    /** Must be called with each message from a peer. Returns whether the core should get it. */
    boolean hear(Message message, long now) {
        if (message instanceof Rejected rejected && rejected.term() == raft.currentTerm()) {
            for (var peer : raft.progress()) {
                if (peer.server() == rejected.from() && rejected.prevLogIndex() <= peer.matchIndex()) {
                    return !count(rejected, peer.matchIndex(), now).isReported();
                }
            }
        } else if (message instanceof Accepted && !runs.isEmpty() && runs.remove(message.from()) != null) {
            metrics.lostEntries(message.from(), 0);
        }
        return true;
    }

    /** See {@code RaftNode.peersWithLostEntries()}. */
    public Set<Long> peers(RaftStatus status, long now) {
        if (runs.isEmpty() || status.role() != RoleName.LEADER) {
            return Set.of();
        }
        return runs.entrySet().stream()
                .filter(run -> run.getValue().isReported()
                        && run.getValue().term() == status.term()
                        && now - run.getValue().heardAt() < electionTimeoutNanos)
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }

    private Run count(Rejected rejected, long matchIndex, long now) {
        Run run = runs.get(rejected.from());
        if (run == null || run.term() != rejected.term()) {
            run = new Run(rejected.term(), 0, now, now + electionTimeoutNanos, false);
        }
        long rejections = run.rejections() + 1;
        boolean isDue = rejections >= REJECTIONS && now >= run.reportAt();
        run = new Run(
                run.term(), rejections, now, isDue ? now + REMINDER_NANOS : run.reportAt(), isDue || run.isReported());
        runs.put(rejected.from(), run);
        if (isDue) {
            // The hint may name an entry of an older term, so at least the rejected one is lost.
            metrics.lostEntries(
                    rejected.from(), Math.max(1, matchIndex - rejected.hint().index()));
            LOG.warn(
                    "a member has lost entries that it had acknowledged, because it runs with an older copy of its data or"
                            + " its disk ignores fsync; stop it, and replace it by a new member peer={} acknowledged={} has={}",
                    Long.toHexString(rejected.from()),
                    matchIndex,
                    rejected.hint().index());
        }
        return run;
    }
}
