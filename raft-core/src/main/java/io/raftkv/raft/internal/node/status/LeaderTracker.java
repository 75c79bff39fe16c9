package io.raftkv.raft.internal.node.status;

import io.raftkv.raft.core.Raft;
import io.raftkv.raft.core.RoleName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Observes the leader from turn to turn. Logs changes of role and leader for the operator. */
public final class LeaderTracker {

    /** The name is part of the log format. */
    private static final Logger LOG = LoggerFactory.getLogger("io.raftkv.raft.node.Leadership");

    private final Raft raft;
    private final RaftMetrics metrics;
    private long leader;
    private long term;
    private long lastTermWithLeader;
    private Loss loss = Loss.ELECTION;
    private RoleName role = RoleName.FOLLOWER;

    public LeaderTracker(Raft raft, RaftMetrics metrics) {
        this.raft = raft;
        this.metrics = metrics;
        this.term = raft.currentTerm();
    }

    /** How the leader has changed since the last turn. */
    public enum Change {
        /** The leader and the term are unchanged. */
        SAME,
        /** There was no leader, and now there is one or a new term. */
        FOUND,
        /** The leader that requests were sent to no longer leads, whether or not there is a new one. */
        LOST
    }

    /** Why the leader was lost, as far as this server can tell. */
    public enum Loss {
        /** This server was the leader and stepped down. No election in a later term is known. */
        STEPPED_DOWN,
        /** Another server was the leader and fell silent, or a later term has begun. */
        ELECTION,
        /** The leader was another server that is no longer a member, and a later term has begun. */
        REMOVED_ITSELF
    }

    /** Must be called once per turn. */
    public Change observe() {
        report();
        return leader == raft.leader() && term == raft.currentTerm() ? Change.SAME : noteChange();
    }

    private Change noteChange() {
        metrics.leaderChanged();
        Change change = leader == 0 ? Change.FOUND : Change.LOST;
        loss = causeOfLoss();
        leader = raft.leader();
        term = raft.currentTerm();
        if (leader != 0 && term != lastTermWithLeader) {
            lastTermWithLeader = term;
            metrics.sawLeader();
        }
        return change;
    }

    /** Why the leader was lost. Valid after {@link Change#LOST}. */
    public Loss loss() {
        return loss;
    }

    private Loss causeOfLoss() {
        if (raft.currentTerm() == term) {
            return leader == raft.self() ? Loss.STEPPED_DOWN : Loss.ELECTION;
        }
        boolean isRemoved = leader != raft.self() && !raft.configuration().contains(leader);
        return isRemoved ? Loss.REMOVED_ITSELF : Loss.ELECTION;
    }

    private void report() {
        if (raft.role() != role) {
            role = raft.role();
            if (role == RoleName.CANDIDATE) {
                metrics.stoodForElection();
            }
            LOG.info(
                    "now {} server={} term={} lastIndex={}",
                    role,
                    hex(raft.self()),
                    raft.currentTerm(),
                    raft.log().lastIndex());
        }
        if (raft.leader() != leader && raft.leader() != raft.self()) {
            if (raft.leader() == 0) {
                LOG.info(
                        "lost the leader server={} leader={} term={}",
                        hex(raft.self()),
                        hex(leader),
                        raft.currentTerm());
            } else {
                LOG.info(
                        "found the leader server={} leader={} term={}",
                        hex(raft.self()),
                        hex(raft.leader()),
                        raft.currentTerm());
            }
        }
    }

    private static String hex(long id) {
        return Long.toHexString(id);
    }
}
