package io.raftkv.raft.core;

import io.raftkv.raft.core.Effects.RefusedTransfer.Reason;

/**
 * Transfers the leadership to another server (D 3.10). The leader stops accepting commands, brings the target up to
 * date, and tells it to start an election at once. If no other leader appears within an election timeout, the transfer
 * ends and the leader accepts commands again.
 */
final class LeadershipTransfer {

    private static final long NOT_UNDER_WAY = 0;

    private long target = NOT_UNDER_WAY;
    private long deadline = Long.MAX_VALUE;
    private boolean told;

    boolean isUnderWay() {
        return target != NOT_UNDER_WAY;
    }

    /** When the transfer ends without success, in nanoseconds. */
    long deadline() {
        return deadline;
    }

    /** Starts a transfer, or refuses it with the reason. A transfer that is under way continues unchanged. */
    void requested(long wanted, Leader leader, Raft raft) {
        long chosen = wanted == 0 ? leader.peers().furthestVoter(raft) : wanted;
        if (chosen == 0) {
            raft.effects().refuseTransfer(wanted, Reason.NO_VOTER_ANSWERS);
        } else if (chosen == raft.self() || !raft.configuration().voters().contains(chosen)) {
            raft.effects().refuseTransfer(wanted, Reason.NOT_ANOTHER_VOTER);
        } else if (!leader.peers().isAlive(chosen, raft)) {
            raft.effects().refuseTransfer(wanted, Reason.TARGET_IS_SILENT);
        } else if (!isUnderWay()) {
            start(chosen, raft);
            advance(leader, raft);
        }
    }

    private void start(long newTarget, Raft raft) {
        raft.fired(Rule.START_TRANSFER);
        target = newTarget;
        deadline = raft.now() + raft.electionTimeoutNanos();
        told = false;
    }

    /** Tells the target to start its election once it has the whole log. */
    void advance(Leader leader, Raft raft) {
        if (isUnderWay() && !told && leader.matchIndex(target) == raft.log().lastIndex()) {
            raft.fired(Rule.TIMEOUT_NOW);
            raft.send(new TimeoutNow(raft.self(), target, raft.currentTerm()));
            told = true;
            leader.lease().revoke();
        }
    }

    /** Ends the transfer if it has taken too long. */
    void tick(Raft raft) {
        if (raft.now() >= deadline) {
            raft.fired(Rule.END_TRANSFER);
            target = NOT_UNDER_WAY;
            deadline = Long.MAX_VALUE;
        }
    }
}
