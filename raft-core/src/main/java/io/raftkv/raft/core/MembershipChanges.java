package io.raftkv.raft.core;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How a leader changes the members (P 6, D 4.3), one change at a time. If the voters change, the leader first appends
 * {@code C_old,new}, under which both majorities are needed, and appends {@code C_new} when that is committed. A new
 * leader starts no change before it has committed an entry of its own term (Ongaro on raft-dev, July 2015: "bug in
 * single-server membership changes"; known bug single-server-change). It completes a joint configuration that an
 * earlier leader left in the log (known bug stuck-joint).
 */
final class MembershipChanges {

    /** The request for the change in progress. The last entry of the change carries it. */
    private record Request(long proposer, long number) {
        private static final Request OF_NOBODY = new Request(0, 0);
    }

    /** What the leader waits for. */
    private enum Phase {
        /** It waits until an entry of its own term is committed, and with it any configuration that it inherited. */
        ELECTED,
        /** It has appended {@code C_old,new} or {@code C_new}, and waits until that is committed. */
        CHANGING,
        /** The next change may start. */
        STABLE
    }

    private Phase phase = Phase.ELECTED;
    private Request request = Request.OF_NOBODY;

    /** The progress of the servers without a vote. */
    private final SortedMap<Long, CatchUp> catchUps = new TreeMap<>();

    // Requests.

    /**
     * Starts a change, or refuses it with the reason. No change starts before this leader has committed an entry (known
     * bug single-server-change).
     */
    void requested(ForwardedChange wanted, Leader leader, Raft raft) {
        if (leader.isHandingOver()) {
            refuse(wanted, Refusal.LEADERSHIP_TRANSFER, raft);
            return;
        }
        switch (phase) {
            case ELECTED -> refuse(wanted, Refusal.LEADER_NOT_READY, raft);
            case CHANGING -> refuse(wanted, Refusal.CHANGE_IN_PROGRESS, raft);
            case STABLE -> beginIfSafe(wanted, leader, raft);
        }
    }

    private void beginIfSafe(ForwardedChange wanted, Leader leader, Raft raft) {
        Configuration current = raft.configuration();
        Configuration target = TargetConfiguration.of(current, wanted.change());
        boolean isForced = wanted.change().safety() == MembershipChange.Safety.FORCED;
        if (target.equals(Configuration.NONE)) {
            refuse(wanted, Refusal.IMPOSSIBLE_CHANGE, raft);
        } else if (!isForced && !promotesOnlyCaughtUp(wanted.change(), raft)) {
            refuse(wanted, Refusal.LEARNER_NOT_READY, raft);
        } else if (!isForced && !target.isMajority(server -> leader.peers().isAlive(server, raft))) {
            // Servers that have not had the time to answer a new leader may be alive.
            boolean isTooEarly = target.isMajority(server -> !leader.peers().isSilent(server, raft));
            refuse(wanted, isTooEarly ? Refusal.LEADER_NOT_READY : Refusal.QUORUM_WOULD_BE_LOST, raft);
        } else {
            request = new Request(wanted.from(), wanted.number());
            begin(current, target, leader, raft);
        }
    }

    private void begin(Configuration current, Configuration target, Leader leader, Raft raft) {
        if (target.voters().equals(current.voters())) {
            raft.fired(Rule.KEEP_VOTERS);
            complete(target, leader, raft);
        } else {
            raft.fired(Rule.ENTER_JOINT);
            append(target.jointWith(current), Request.OF_NOBODY, leader, raft);
        }
    }

    /** Appends the last configuration of the change. It names the request, so the client learns the outcome. */
    private void complete(Configuration target, Leader leader, Raft raft) {
        append(target, request, leader, raft);
        request = Request.OF_NOBODY;
    }

    private void append(Configuration configuration, Request named, Leader leader, Raft raft) {
        phase = Phase.CHANGING;
        long index = raft.log().lastIndex() + 1;
        leader.append(
                LogEntry.configuration(index, raft.currentTerm(), named.proposer(), named.number(), configuration),
                raft);
        leader.adoptConfiguration(raft);
    }

    private static void refuse(ForwardedChange wanted, Refusal refusal, Raft raft) {
        Forwarding.refuse(wanted.from(), wanted.number(), refusal, raft);
    }

    // Progress.

    /** Takes the next step once the latest configuration is committed. */
    Role advance(Leader leader, Raft raft) {
        boolean isDue = switch (phase) {
            case ELECTED -> leader.hasCommittedInItsTerm(raft);
            case CHANGING ->
                raft.log().commitIndex() >= raft.log().configuration().index();
            case STABLE -> false;
        };
        if (!isDue) {
            return leader;
        }
        phase = Phase.STABLE;
        Configuration configuration = raft.configuration();
        if (configuration.isJoint()) {
            raft.fired(Rule.LEAVE_JOINT);
            complete(configuration.withoutOld(), leader, raft);
            return leader;
        }
        leader.peers().dropFormerMembers(leader, raft);
        return configuration.isVoter(raft.self()) ? leader : leaveCluster(leader, raft);
    }

    /**
     * A leader that is not in {@code C_new} steps down once that is committed (P 6), and tells the voter with the most
     * complete log to take over.
     */
    private static Role leaveCluster(Leader leader, Raft raft) {
        raft.fired(Rule.LEAVE_CLUSTER);
        long successor = leader.peers().furthestVoter(raft);
        if (successor != 0) {
            raft.send(new TimeoutNow(raft.self(), successor, raft.currentTerm()));
        }
        return leader.becomeFollower(raft);
    }

    // New servers.

    /** A configuration is in force. Starts to observe how its servers without a vote catch up. */
    void watch(Configuration configuration, Raft raft) {
        catchUps.keySet()
                .removeIf(server -> !configuration.joining().contains(server)
                        && !configuration.learners().contains(server));
        for (List<Long> group : List.of(configuration.joining(), configuration.learners())) {
            for (long server : group) {
                catchUps.computeIfAbsent(server, added -> new CatchUp(raft.log().lastIndex(), raft.now()));
            }
        }
    }

    /**
     * A follower has acknowledged entries. A joining server gets its vote when it has caught up, and stays a learner if
     * that fails (D 4.2.1): if another voter failed, a voter that lags would delay every commit.
     */
    void promoteIfCaughtUp(Peer peer, Leader leader, Raft raft) {
        CatchUp catchUp = catchUps.isEmpty() ? null : catchUps.get(peer.id());
        if (catchUp == null) {
            return; // it has a vote already
        }
        catchUp.observe(peer.matchIndex(), raft.log().lastIndex(), raft.now(), raft.electionTimeoutNanos());
        Configuration current = raft.configuration();
        if (phase != Phase.STABLE
                || leader.isHandingOver()
                || !current.joining().contains(peer.id())) {
            return;
        }
        if (catchUp.isCaughtUp(raft.now(), raft.electionTimeoutNanos())) {
            raft.fired(Rule.CAUGHT_UP);
            var promotion = MembershipChange.of(new MembershipChange.Step.Promote(peer.id()));
            begin(current, TargetConfiguration.of(current, promotion), leader, raft);
        } else if (catchUp.hasFailed()) {
            raft.fired(Rule.STAYS_LEARNER);
            begin(current, current.withLearner(peer.id()), leader, raft);
        }
    }

    private boolean promotesOnlyCaughtUp(MembershipChange change, Raft raft) {
        return change.steps().stream()
                .filter(MembershipChange.Step.Promote.class::isInstance)
                .map(step -> catchUps.get(step.server()))
                .allMatch(catchUp -> catchUp != null && catchUp.isCaughtUp(raft.now(), raft.electionTimeoutNanos()));
    }
}
