package io.raftkv.raft.exercise.inside;

import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.Input;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.PeerProgress;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.exercise.judge.Examiner;
import io.raftkv.raft.node.ServerState;
import io.raftkv.raft.scenario.transcript.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Says what a server did in a step, in words that follow its name. Two cores are compared by these words, so they leave
 * out what a correct core may do in its own way, such as the order of its messages.
 */
final class StepWords {

    /**
     * What can be seen of a server between two steps.
     *
     * @param electionDeadline in nanoseconds; 0 for a leader
     */
    record State(ServerState server, List<PeerProgress> followers, boolean isHandingOver, long electionDeadline) {
        static State of(Raft raft) {
            return new State(
                    ServerState.of(raft),
                    raft.progress(),
                    raft.isHandingOver(),
                    raft.isLeader() ? 0 : raft.nextDeadline());
        }
    }

    private StepWords() {}

    static String ofInput(@Nullable Input input) {
        return switch (input) {
            case null -> "";
            case Input.MessageReceived(Message message) ->
                "receives from " + (message.from() == message.to() ? "its own disk" : "S" + message.from()) + ": "
                        + Words.of(message);
            case Input.LeaderUnreachable ignored -> "cannot connect to the leader";
            case Input.Tick ignored -> Examiner.TICK;
            case Input.Proposed ignored -> "receives a command from a client";
            case Input.ReadRequested ignored -> "receives a read from a client";
            case Input.MembershipChangeRequested ignored -> "is asked to change the members";
            case Input.TransferRequested ignored -> "is asked to hand over the leadership";
            case Input.EntriesRead ignored -> "has read entries from its disk";
            case Input.StatePersisted persisted -> "may discard the entries up to " + persisted.index();
            case Input.SnapshotTaken taken -> "has a snapshot up to entry " + taken.lastIncludedIndex();
            case Input.SnapshotTransferEnded ignored -> "has finished sending a snapshot";
        };
    }

    static List<String> ofStart(ServerState state) {
        return List.of(
                "starts as a " + roleOf(state),
                "starts in term " + state.currentTerm(),
                state.votedFor() == 0 ? "starts with its vote free" : "remembers its vote for S" + state.votedFor(),
                "starts with commitIndex " + state.commitIndex());
    }

    static List<String> ofStep(State before, State after, Effects effects) {
        var actions = new ArrayList<String>();
        addChanges(before.server(), after.server(), actions);
        if (before.isHandingOver() != after.isHandingOver()) {
            actions.add(after.isHandingOver() ? "begins to hand over" : "stops handing over");
        }
        List<String> known = before.followers().stream().map(StepWords::of).toList();
        after.followers().stream()
                .map(StepWords::of)
                .filter(text -> !known.contains(text))
                .forEach(actions::add);
        addWrites(effects.writes(), actions);
        effects.messages().forEach(message -> actions.add(of(message) + Examiner.AT_ONCE));
        effects.messagesWhenDurable().forEach(message -> actions.add(of(message) + Examiner.WHEN_DURABLE));
        effects.snapshotsToSend().forEach(message -> actions.add(of(message) + Examiner.AT_ONCE));
        effects.grantedReads()
                .forEach(read -> actions.add("serves read " + read.readId() + " at index " + read.readIndex()));
        for (Effects.Refused refused : effects.refusals()) {
            actions.add(
                    switch (refused) {
                        case Effects.Refused.ProposalRefused proposal -> "refuses a request as " + proposal.refusal();
                        case Effects.Refused.ReadRefused read -> "refuses read " + read.readId();
                    });
        }
        return actions;
    }

    private static void addChanges(ServerState before, ServerState after, List<String> actions) {
        if (before.role() != after.role()) {
            actions.add("becomes " + roleOf(after));
        }
        if (before.currentTerm() != after.currentTerm()) {
            actions.add("enters term " + after.currentTerm());
        }
        boolean isSameVote = before.votedFor() == after.votedFor() && before.currentTerm() == after.currentTerm();
        if (!isSameVote && after.votedFor() != 0) {
            actions.add("votes for S" + after.votedFor());
        }
        if (before.leader() != after.leader() && after.leader() != 0) {
            actions.add("knows S" + after.leader() + " as the leader");
        }
        if (before.commitIndex() != after.commitIndex()) {
            actions.add("commits up to entry " + after.commitIndex());
        }
        if (!before.configuration().equals(after.configuration())) {
            actions.add("uses the configuration " + after.configuration());
        }
    }

    private static void addWrites(List<Effects.Write> writes, List<String> actions) {
        for (Effects.Write write : writes) {
            if (write instanceof Effects.Write.TermAndVote) {
                actions.removeIf(action -> action.startsWith("writes term ")); // only the last one counts
            }
            actions.add(
                    switch (write) {
                        case Effects.Write.TermAndVote(long term, long vote) ->
                            "writes term " + term + (vote == 0 ? " without a vote" : " and its vote for S" + vote)
                                    + " to disk";
                        case Effects.Write.Truncate(long fromIndex) ->
                            "deletes its entries from index " + fromIndex + " on";
                        case Effects.Write.Append(var entries) ->
                            "appends "
                                    + entries.stream().map(LogEntry::position).toList();
                        case Effects.Write.Compact(var snapshot) ->
                            "compacts its log up to " + snapshot.lastIncluded() + ", with the configuration "
                                    + snapshot.configuration();
                        case Effects.Write.Reset(var snapshot) ->
                            "replaces its log by the snapshot up to " + snapshot.lastIncluded();
                    });
        }
    }

    private static String of(PeerProgress follower) {
        return "has nextIndex " + follower.nextIndex() + " and matchIndex " + follower.matchIndex() + " for S"
                + follower.server();
    }

    static String of(Message message) {
        return "sends " + (message.from() == message.to() ? "itself" : "S" + message.to()) + " " + Words.of(message);
    }

    private static String roleOf(ServerState state) {
        return state.role().name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
