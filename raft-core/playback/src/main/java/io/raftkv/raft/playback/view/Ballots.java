package io.raftkv.raft.playback.view;

import io.raftkv.raft.core.Input;
import io.raftkv.raft.core.PreVoteResponse;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.core.RequestVoteResponse;
import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.core.Rule;
import io.raftkv.raft.world.Step;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The votes that each candidate has received in its current election. The core does not show them. */
final class Ballots {

    private final Map<Long, Set<Long>> votes = new HashMap<>();

    /** Notes a step of {@code raft}. Late answers to an earlier election or to its pre-vote do not count. */
    void note(Step step, Raft raft) {
        boolean isNewElection = step.effects().rules().contains(Rule.ASK_BEFORE_ELECTION)
                || step.effects().rules().contains(Rule.START_ELECTION);
        if (isNewElection) {
            votes.put(step.server(), new TreeSet<>());
            return;
        }
        for (Input input : step.inputs()) {
            if (input instanceof Input.MessageReceived(var message) && message.term() == raft.currentTerm()) {
                boolean isVote = raft.role() == RoleName.CANDIDATE
                        ? message instanceof RequestVoteResponse vote && vote.voteGranted()
                        : message instanceof PreVoteResponse promise && promise.voteGranted();
                if (isVote) {
                    of(step.server()).add(message.from());
                }
            }
        }
    }

    /** The servers that have voted for this one. Meaningful only while it is a candidate or pre-candidate. */
    Set<Long> of(long candidate) {
        return votes.computeIfAbsent(candidate, unknown -> new TreeSet<>());
    }
}
