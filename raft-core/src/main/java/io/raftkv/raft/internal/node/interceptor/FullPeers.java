package io.raftkv.raft.internal.node.interceptor;

import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.Notice;
import io.raftkv.raft.core.PeerProgress;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.node.Environment;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The other servers that refuse writes for lack of disk space. A leader must know them even if it has free space itself: a write
 * that no majority can store would stay in its log, ahead of the deletions that could free the space.
 *
 * <p>Such a server repeats a {@link Notice} with each heartbeat, which is valid for an election timeout. Used only by the
 * consensus loop.
 */
final class FullPeers {

    private final Raft raft;
    private final Environment environment;
    private final long timeoutNanos;

    /** When each server's last notice arrived, in nanoseconds. Usually empty. */
    private final Map<Long, Long> noticedAt = new HashMap<>();

    /** Followers that need a snapshot. The core also probes them between two attempts to send one. */
    private final Set<Long> behindTheLog = new HashSet<>();

    /**
     * The term that the two collections above belong to. They are cleared in a new term, because a former leader's notice may
     * have been about its followers' disks.
     */
    private long term;

    FullPeers(Raft raft, Environment environment) {
        this.raft = raft;
        this.environment = environment;
        this.timeoutNanos = raft.config().electionTimeout().toNanos();
    }

    /** Also refuses the forwarded proposals with these numbers. */
    void sendNotice(Message answered, List<Long> refused) {
        environment
                .transport()
                .send(new Notice(raft.self(), answered.from(), answered.term(), Notice.Kind.DISK_FULL, refused));
    }

    void remember(Notice notice) {
        forgetEarlierTerms();
        if (notice.term() == term) {
            noticedAt.put(notice.from(), environment.nanoTime());
        }
    }

    /** Whether this server follows a leader that refuses writes, or leads and would need a full follower for a majority. */
    boolean preventWrites() {
        if (noticedAt.isEmpty()) {
            return false;
        }
        forgetEarlierTerms();
        long oldest = environment.nanoTime() - timeoutNanos;
        noticedAt.values().removeIf(time -> time < oldest);
        if (!raft.isLeader()) {
            return noticedAt.containsKey(raft.leader());
        }
        var able = new HashSet<Long>();
        for (PeerProgress peer : raft.progress()) {
            switch (peer.state()) {
                case SNAPSHOT -> behindTheLog.add(peer.server());
                case REPLICATE -> behindTheLog.remove(peer.server());
                case PROBE -> {}
            }
            if (peer.lastContactNanos() >= oldest) {
                able.add(peer.server());
            }
        }
        able.removeAll(behindTheLog);
        able.removeAll(noticedAt.keySet());
        return noticedAt.keySet().stream().anyMatch(raft.configuration()::isVoter)
                && !raft.configuration().isMajority(server -> server == raft.self() || able.contains(server));
    }

    private void forgetEarlierTerms() {
        if (term != raft.currentTerm()) {
            term = raft.currentTerm();
            noticedAt.clear();
            behindTheLog.clear();
        }
    }

    /** A message for the operator: whose full disks {@link #preventWrites prevent writes}, and what to do. */
    String describe() {
        String ids = noticedAt.keySet().stream().sorted().map(Long::toHexString).collect(Collectors.joining(", "));
        String cause = raft.isLeader()
                ? "no majority can store a write, because these servers have a full disk: " + ids
                : "the disk of the leader " + Long.toHexString(raft.leader()) + " is full, or those of its followers";
        return cause + ". Free some space there, or enlarge the disks";
    }
}
