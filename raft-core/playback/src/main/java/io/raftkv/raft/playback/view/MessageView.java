package io.raftkv.raft.playback.view;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.raft.core.AppendEntries;
import io.raftkv.raft.core.AppendEntriesResponse;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.ForwardedChange;
import io.raftkv.raft.core.ForwardedProposals;
import io.raftkv.raft.core.ForwardedRead;
import io.raftkv.raft.core.ForwardedReadResponse;
import io.raftkv.raft.core.InstallSnapshot;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.Notice;
import io.raftkv.raft.core.PreVote;
import io.raftkv.raft.core.PreVoteResponse;
import io.raftkv.raft.core.ProposalsRefused;
import io.raftkv.raft.core.RequestVote;
import io.raftkv.raft.core.RequestVoteResponse;
import io.raftkv.raft.core.TimeoutNow;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A message as the page shows it: its kind, its answer if it is a response, and its fields with the paper's names. */
final class MessageView {

    private MessageView() {}

    static Map<String, Object> of(Message message) {
        var view = new LinkedHashMap<String, Object>();
        view.put("from", message.from());
        view.put("to", message.to());
        view.put("term", message.term());
        var fields = new LinkedHashMap<String, Object>();
        view.put("fields", fields);
        switch (message) {
            case RequestVote request -> {
                view.put("kind", "RequestVote");
                put(fields, "lastLog", request.lastLog());
            }
            case RequestVoteResponse response -> answer(view, "RequestVote", response.voteGranted());
            case PreVote request -> {
                view.put("kind", "PreVote");
                put(fields, "lastLog", request.lastLog());
            }
            case PreVoteResponse response -> answer(view, "PreVote", response.voteGranted());
            case AppendEntries request -> {
                view.put("kind", "AppendEntries");
                put(fields, "prevLog", request.prevLog());
                fields.put("leaderCommit", request.leaderCommit());
                view.put(
                        "entries",
                        request.entries().stream().map(MessageView::of).toList());
            }
            case AppendEntriesResponse.Accepted response -> {
                answer(view, "AppendEntries", true);
                fields.put("matchIndex", response.matchIndex());
            }
            case AppendEntriesResponse.Rejected response -> {
                answer(view, "AppendEntries", false);
                put(fields, "hint", response.hint());
            }
            case AppendEntriesResponse.Stale _ -> answer(view, "AppendEntries", false);
            case InstallSnapshot request -> {
                view.put("kind", "InstallSnapshot");
                put(fields, "lastIncluded", request.snapshot().lastIncluded());
            }
            case TimeoutNow _ -> view.put("kind", "TimeoutNow");
            case ForwardedProposals forwarded -> {
                view.put("kind", "Forwarded command");
                fields.put("command", text(forwarded.proposals().getFirst().payload()));
            }
            case ProposalsRefused refused -> {
                answer(view, "Forwarded command", false);
                fields.put("reason", refused.refusal().name());
            }
            case ForwardedRead _ -> view.put("kind", "Forwarded read");
            case ForwardedReadResponse.Granted response -> {
                answer(view, "Forwarded read", true);
                fields.put("readIndex", response.readIndex());
            }
            case ForwardedReadResponse.Refused _ -> answer(view, "Forwarded read", false);
            case ForwardedChange _ -> view.put("kind", "Forwarded change");
            case Notice _ -> view.put("kind", "Notice");
        }
        return view;
    }

    private static void answer(Map<String, Object> view, String kind, boolean yes) {
        view.put("kind", kind);
        view.put("yes", yes);
    }

    private static void put(Map<String, Object> fields, String name, LogPosition position) {
        fields.put(name + "Index", position.index());
        fields.put(name + "Term", position.term());
    }

    /** An entry with its position and a short text. */
    static Map<String, Object> of(LogEntry entry) {
        var view = new LinkedHashMap<String, Object>();
        view.put("index", entry.index());
        view.put("term", entry.term());
        view.put("type", entry.type().name());
        view.put(
                "text",
                switch (entry.type()) {
                    case NO_OP -> "";
                    case COMMAND -> text(entry.payload());
                    case CONFIGURATION -> Configuration.decode(entry.payload()).toString();
                });
        if (entry.type() == EntryType.CONFIGURATION) {
            Configuration members = Configuration.decode(entry.payload());
            view.put(
                    "members",
                    new TreeMap<>(Map.of(
                            "voters", members.voters(),
                            "oldVoters", members.oldVoters(),
                            "others",
                                    Stream.concat(members.learners().stream(), members.joining().stream())
                                            .toList())));
        }
        return view;
    }

    /** The text of a command. */
    static String text(ByteBuffer payload) {
        return UTF_8.decode(payload.duplicate()).toString();
    }
}
