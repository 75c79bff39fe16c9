package io.raftkv.raft.sim;

import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.PeerProgress;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.sim.internal.Guarantees;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks that an election, the committed entries and an acknowledged snapshot would survive if all servers lost power now.
 * The check uses copies of the disks, so it does not affect the servers.
 *
 * <p>A vote or an entry that was not stored, or stored by too few servers, causes a real violation only if a certain
 * server fails within a certain millisecond and another one then wins an election. Random faults rarely hit that moment,
 * so this class reports a violation as soon as it is possible.
 */
final class ImaginedPowerLoss {

    /** A check recovers the logs of all servers, so commits of ordinary commands are only sampled. */
    private static final int COMMITS_PER_CHECK = 64;

    /** What is known about the latest term of a leader. */
    private static final class Reign {
        private long term;
        private long commitIndex;

        /** Its last entry from before its election, or the latest configuration: the entries that are at risk. */
        private long newsIndex;

        /** The followers that need a snapshot, each with the index that it had acknowledged before. */
        private final Map<Long, Long> awaitingSnapshot = new HashMap<>();
    }

    private final Map<Long, Reign> reigns = new HashMap<>();
    private long commits;

    /**
     * Checks a server after an event.
     *
     * @param restarted the current servers as they would restart after a power loss, by id, without those whose disks have
     *     lied or are damaged
     * @throws Guarantees.Broken if another server could then lead the same term, or lead without a committed entry
     */
    void check(Raft raft, Supplier<Map<Long, Raft>> restarted) {
        if (!raft.isLeader()) {
            return;
        }
        Reign reign = reigns.computeIfAbsent(raft.self(), server -> new Reign());
        long commitIndex = raft.log().commitIndex();
        if (reign.term != raft.currentTerm()) {
            reign.term = raft.currentTerm();
            reign.newsIndex = raft.log().lastIndex();
            reign.awaitingSnapshot.clear();
            checkElection(raft, restarted.get());
        } else if (reign.commitIndex != commitIndex) {
            reign.newsIndex =
                    Math.max(reign.newsIndex, raft.log().configuration().index());
            if (reign.commitIndex < reign.newsIndex || ++commits % COMMITS_PER_CHECK == 0) {
                checkCommitted(raft, restarted.get());
            }
        }
        reign.commitIndex = commitIndex;
        for (PeerProgress peer : raft.progress()) {
            if (peer.state() == PeerProgress.State.SNAPSHOT) {
                reign.awaitingSnapshot.put(peer.server(), peer.matchIndex());
            } else if (peer.matchIndex() > reign.awaitingSnapshot.getOrDefault(peer.server(), Long.MAX_VALUE)) {
                reign.awaitingSnapshot.remove(peer.server());
                checkAcknowledged(raft, peer, restarted.get().get(peer.server()));
            }
        }
    }

    /** A leader never sends again what a follower has acknowledged. Only a later leader may delete it there. */
    private static void checkAcknowledged(Raft leader, PeerProgress peer, @Nullable Raft restarted) {
        if (restarted != null
                && restarted.currentTerm() <= leader.currentTerm()
                && restarted.log().lastIndex() < peer.matchIndex()) {
            throw new AssertionError("S" + peer.server() + " has acknowledged entry " + peer.matchIndex()
                    + " after a snapshot, but if it lost power now, its log would end at "
                    + restarted.log().lastIndex());
        }
    }

    /** A majority must remember that it cannot vote for another candidate in this term. */
    private static void checkElection(Raft leader, Map<Long, Raft> restarted) {
        boolean isFinal = leader.configuration().isMajority(voter -> {
            Raft server = restarted.get(voter);
            return server == null
                    || server.currentTerm() > leader.currentTerm()
                    || (server.currentTerm() == leader.currentTerm() && server.votedFor() == leader.self());
        });
        if (!isFinal) {
            throw new Guarantees.Broken(
                    "Election Safety",
                    "if all servers lost power now, term " + leader.currentTerm() + " could get another leader than "
                            + leader.self() + ", because too few servers have stored their votes");
        }
    }

    private static void checkCommitted(Raft leader, Map<Long, Raft> restarted) {
        LogPosition committed = leader.log().positionAt(leader.log().commitIndex());
        for (Raft candidate : restarted.values()) {
            if (!candidate.log().contains(committed) && couldWin(candidate, restarted)) {
                throw new Guarantees.Broken(
                        "Leader Completeness",
                        "if all servers lost power now, server " + candidate.self() + " could be elected without "
                                + committed + ", which server " + leader.self() + " has committed in term "
                                + leader.currentTerm());
            }
        }
    }

    private static boolean couldWin(Raft candidate, Map<Long, Raft> restarted) {
        LogPosition last = candidate.log().last();
        return candidate.configuration().isVoter(candidate.self())
                && candidate.configuration().isMajority(voter -> {
                    Raft server = restarted.get(voter);
                    return server != null
                            && last.isAtLeastAsUpToDateAs(server.log().last());
                });
    }
}
