package io.raftkv.raft.sim;

import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.Input;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.PeerProgress;
import io.raftkv.raft.core.PreVote;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.core.RequestVote;
import io.raftkv.raft.sim.internal.Guarantees;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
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

    /** A majority is the usual case, and cheap to count. A changed core may need more votes, so it has the last word. */
    private static boolean couldWin(Raft candidate, Map<Long, Raft> restarted) {
        LogPosition last = candidate.log().last();
        LongPredicate votesForIt = voter -> {
            Raft server = restarted.get(voter);
            return server != null && last.isAtLeastAsUpToDateAs(server.log().last());
        };
        return candidate.configuration().isVoter(candidate.self())
                && candidate.configuration().isMajority(votesForIt)
                && wins(candidate, votesForIt);
    }

    /** Lets a server stand for election, and grants it these votes. Its log changes only if it wins. */
    private static boolean wins(Raft candidate, LongPredicate votesForIt) {
        long now = candidate.nextDeadline();
        var inputs = new ArrayDeque<Input>(List.of(new Input.Tick()));
        while (!inputs.isEmpty() && !candidate.isLeader()) {
            var effects = Effects.followed();
            candidate.handle(now, List.of(inputs.remove()), effects);
            Stream.concat(effects.messages().stream(), effects.messagesWhenDurable().stream())
                    .filter(message -> votesForIt.test(message.to()))
                    .flatMap(message -> Stream.ofNullable(
                            switch (message) {
                                case PreVote request -> request.granted();
                                case RequestVote request -> request.granted();
                                default -> message.to() == candidate.self() ? message : null;
                            }))
                    .forEach(answer -> inputs.add(new Input.MessageReceived(answer)));
        }
        return candidate.isLeader();
    }
}
