package io.raftkv.jepsen.trace;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.raftkv.jepsen.history.HistoryFormatException;
import io.raftkv.jepsen.trace.internal.FileLine;
import io.raftkv.jepsen.trace.internal.TracedLog;
import io.raftkv.jepsen.trace.internal.TracedState;
import java.util.List;
import java.util.stream.Stream;

/** Reads the steps that {@link io.raftkv.raft.node.JsonTrace} writes, each with the changes to its server. */
final class CoreSteps {

    /** A start gives only the terms of a log, which can be of any length. This many of its last entries are checked. */
    private static final int CHECKED_AT_START = 256;

    private CoreSteps() {}

    /** The state with which a server starts. */
    static TracedState start(JsonObject line, FileLine place) {
        String server = nameOf(line);
        JsonObject after = line.getAsJsonObject("after");
        return changed(
                new TracedState(place, server, 0, false, 0, TracedLog.EMPTY, true),
                after,
                logAtStart(after),
                place,
                true);
    }

    /** A real server without a name has an id of 64 bits, which its own log prints in hexadecimal. */
    private static String nameOf(JsonObject start) {
        if (start.has("name")) {
            return start.get("name").getAsString();
        }
        JsonPrimitive id = start.getAsJsonPrimitive("server");
        return id.isNumber() && id.getAsString().length() > 4 ? Long.toHexString(id.getAsLong()) : TraceFields.name(id);
    }

    private static TracedLog logAtStart(JsonObject state) {
        JsonObject last = state.getAsJsonObject("last");
        if (state.get("firstIndex").getAsLong() > index(last)) {
            return TracedLog.after(index(last), term(last));
        }
        List<JsonObject> terms = TraceFields.objects(state, "terms");
        List<JsonObject> runs = terms.isEmpty() ? List.of(last) : terms;
        long first = Math.max(state.get("firstIndex").getAsLong(), index(runs.getFirst()));
        TracedLog log = TracedLog.after(Math.max(first - 1, index(last) - CHECKED_AT_START), TracedLog.UNKNOWN_TERM);
        int run = 0;
        while (log.lastIndex() < index(last)) {
            while (run + 1 < runs.size() && index(runs.get(run + 1)) <= log.lastIndex() + 1) {
                run++;
            }
            log = log.append(term(runs.get(run)), null);
        }
        return log;
    }

    /** The state after a step. */
    static TracedState step(JsonObject line, TracedState before, FileLine place) throws HistoryFormatException {
        TracedLog log = before.log();
        List<JsonObject> writes = TraceFields.objects(effects(line), "writes");
        for (int i = 0; i < writes.size(); i++) {
            log = written(log, writes.get(i), "effects.writes[" + i + "]", place);
        }
        JsonObject after = line.getAsJsonObject("after");
        if (after.get("last") instanceof JsonObject last && index(last) != log.lastIndex()) {
            throw TraceFields.unexpected(
                    last.get("index"), "after.last.index", log.lastIndex() + " (where \"writes\" end the log)", place);
        }
        return changed(before, after, log, place, false);
    }

    private static TracedState changed(
            TracedState before, JsonObject after, TracedLog log, FileLine place, boolean isStart) {
        return new TracedState(
                place,
                before.server(),
                after.has("currentTerm") ? after.get("currentTerm").getAsLong() : before.term(),
                after.has("role") ? after.get("role").getAsString().equals("LEADER") : before.isLeader(),
                after.has("commitIndex") ? after.get("commitIndex").getAsLong() : before.commitIndex(),
                log,
                isStart);
    }

    private static TracedLog written(TracedLog log, JsonObject write, String path, FileLine place)
            throws HistoryFormatException {
        String kind = TraceFields.kindOf(write);
        return switch (kind) {
            case "Truncate" -> log.truncate(write.get("fromIndex").getAsLong());
            case "Append" -> appended(log, TraceFields.objects(write, "entries"), path, place);
            case "Compact", "Reset" -> {
                JsonObject end = write.getAsJsonObject("snapshot").getAsJsonObject("lastIncluded");
                yield kind.equals("Reset")
                        ? TracedLog.after(index(end), term(end))
                        : index(end) < log.start().index() ? log : log.compact(index(end), term(end));
            }
            default -> log;
        };
    }

    private static TracedLog appended(TracedLog before, List<JsonObject> entries, String path, FileLine place)
            throws HistoryFormatException {
        TracedLog log = before;
        for (int i = 0; i < entries.size(); i++) {
            JsonObject entry = entries.get(i);
            if (index(entry) != log.lastIndex() + 1) {
                String expected = (log.lastIndex() + 1) + " (an earlier line of this server may be missing)";
                throw TraceFields.unexpected(entry.get("index"), path + ".entries[" + i + "].index", expected, place);
            }
            log = log.append(term(entry), command(entry));
        }
        return log;
    }

    /** The text of a payload may be only its size, so the number of the request counts, too. */
    private static String command(JsonObject entry) {
        JsonElement proposal = entry.get("proposal");
        boolean isRequest = proposal != null && !proposal.toString().equals("0");
        return (entry.has("payload") ? entry.get("payload") : entry.get("type"))
                + (isRequest ? ", request " + proposal + " of " + entry.get("proposer") : "");
    }

    static Turn.Messages messages(JsonObject line) {
        List<String> sent = Stream.of("messages", "messagesWhenDurable", "snapshotsToSend")
                .flatMap(name -> TraceFields.objects(effects(line), name).stream())
                .map(JsonLine::canonical)
                .toList();
        if (line.get("input") instanceof JsonObject input && input.get("message") instanceof JsonObject received) {
            String kind = received.get("kind").getAsString();
            return new Turn.Messages(
                    JsonLine.canonical(received), kind.startsWith("AppendEntries") || kind.startsWith("PreVote"), sent);
        }
        return new Turn.Messages("", false, sent);
    }

    private static JsonObject effects(JsonObject line) {
        return line.get("effects") instanceof JsonObject effects ? effects : new JsonObject();
    }

    private static long index(JsonObject position) {
        return position.get("index").getAsLong();
    }

    private static long term(JsonObject position) {
        return position.get("term").getAsLong();
    }
}
