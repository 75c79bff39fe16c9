package io.raftkv.raft.scenario.transcript;

import io.raftkv.raft.core.AppendEntriesResponse;
import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.Input;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.PreVoteResponse;
import io.raftkv.raft.core.RequestVoteResponse;
import io.raftkv.raft.core.Rule;
import io.raftkv.raft.scenario.View;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Describes one step of a server in words. */
public final class StepText {

    /** How many common entries of two logs are shown before the first difference. */
    private static final int COMMON_ENTRIES_SHOWN = 3;

    private StepText() {}

    /** Describes an input that is not a message from another server. */
    public static String cause(Input input, Effects effects) {
        return switch (input) {
            case Input.MessageReceived(AppendEntriesResponse.Accepted accepted) ->
                "its own disk has all entries up to " + accepted.matchIndex();
            case Input.MessageReceived(RequestVoteResponse ignored) -> "its vote for itself is on its own disk";
            case Input.MessageReceived(PreVoteResponse ignored) -> "its own disk works, so it could vote for itself";
            case Input.MessageReceived(var message) -> Words.of(message);
            case Input.LeaderUnreachable _ -> "the leader refuses its connection";
            case Input.Tick _ -> timer(effects.rules());
            case Input.Proposed(var proposals) -> "client proposes " + Words.proposals(proposals);
            case Input.ReadRequested _ -> "client requests a read";
            case Input.EntriesRead(var request, var entries) ->
                "its disk has read " + entries.size() + " entries from " + request.fromIndex() + " for S"
                        + request.peer();
            case Input.StatePersisted(long index, var followers) -> "the state is on disk up to entry " + index;
            case Input.SnapshotTaken(long lastIncludedIndex) -> "it has a snapshot up to entry " + lastIncludedIndex;
            case Input.SnapshotTransferEnded(var request) -> "the snapshot for S" + request.to() + " is sent";
            case Input.MembershipChangeRequested(long number, var change) -> "operator: " + Words.of(change);
            case Input.TransferRequested(long target) ->
                "operator: transfer the leadership to " + (target == 0 ? "any server" : Words.server(target));
        };
    }

    private static String timer(List<Rule> rules) {
        boolean election = rules.contains(Rule.ELECTION_TIMEOUT) || rules.contains(Rule.ASK_BEFORE_ELECTION);
        return election ? "election timeout" : "a timer has elapsed";
    }

    /** Describes how the server's state has changed. */
    static List<String> changes(View before, View after) {
        var changes = new ArrayList<String>();
        var was = before.state();
        var is = after.state();
        add(changes, "role", Words.of(was.role()), Words.of(is.role()));
        add(changes, "currentTerm", was.currentTerm(), is.currentTerm());
        add(changes, "votedFor", Words.server(was.votedFor()), Words.server(is.votedFor()));
        add(changes, "leader", Words.server(was.leader()), Words.server(is.leader()));
        add(changes, "commitIndex", was.commitIndex(), is.commitIndex());
        var lines = new ArrayList<String>();
        if (!changes.isEmpty()) {
            lines.add(String.join("   ", changes));
        }
        if (!before.log().equals(after.log())) {
            lines.add(log(before, after));
        }
        if (!was.configuration().equals(is.configuration())) {
            lines.add("configuration " + Words.of(was.configuration()) + " → " + Words.of(is.configuration()));
        }
        return lines;
    }

    private static void add(List<String> changes, String what, Object before, Object after) {
        if (!before.equals(after)) {
            changes.add(what + " " + before + " → " + after);
        }
    }

    private static String log(View before, View after) {
        int common = 0;
        while (common < Math.min(before.log().size(), after.log().size())
                && before.log().get(common).equals(after.log().get(common))) {
            common++;
        }
        int from = Math.max(0, common - COMMON_ENTRIES_SHOWN);
        return "log " + tail(before, from) + " → " + tail(after, from);
    }

    private static String tail(View view, int from) {
        LogPosition last = view.state().last();
        if (view.log().isEmpty()) {
            return last.equals(LogPosition.ORIGIN) ? "empty" : "empty, after a snapshot up to " + last;
        }
        String cells = view.log().subList(from, view.log().size()).stream()
                .map(View::cell)
                .collect(Collectors.joining(" "));
        return from == 0 ? cells : "… " + cells;
    }

    /** Describes the messages sent and the answers to clients. */
    static List<String> effects(long server, Effects effects) {
        var lines = new ArrayList<String>();
        sends(server, effects.messages(), "").forEach(lines::add);
        sends(server, effects.messagesWhenDurable(), " when everything is on its disk")
                .forEach(lines::add);
        effects.snapshotsToSend().forEach(request -> lines.add("sends a snapshot to S" + request.to()));
        effects.grantedReads()
                .forEach(read -> lines.add("serves the read when entry " + read.readIndex() + " is applied"));
        effects.refusals().forEach(refused -> lines.add("refused: " + reason(refused)));
        return lines;
    }

    private static List<String> sends(long server, List<Message> messages, String when) {
        Map<String, TreeSet<Long>> receivers = new LinkedHashMap<>();
        for (Message message : messages) {
            if (message.to() != server) {
                receivers
                        .computeIfAbsent(Words.kind(message), kind -> new TreeSet<>())
                        .add(message.to());
            }
        }
        return receivers.entrySet().stream()
                .map(entry -> "sends " + entry.getKey() + " to " + Words.servers(entry.getValue()) + when)
                .toList();
    }

    private static String reason(Effects.Refused refused) {
        return switch (refused) {
            case Effects.Refused.ProposalRefused proposal -> proposal.refusal().toString();
            case Effects.Refused.ReadRefused read -> read.refusal().toString();
        };
    }
}
