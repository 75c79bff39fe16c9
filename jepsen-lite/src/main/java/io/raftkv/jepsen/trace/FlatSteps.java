package io.raftkv.jepsen.trace;

import com.google.gson.JsonObject;
import io.raftkv.jepsen.history.HistoryFormatException;
import io.raftkv.jepsen.trace.internal.FileLine;
import io.raftkv.jepsen.trace.internal.TracedLog;
import io.raftkv.jepsen.trace.internal.TracedState;
import java.util.ArrayList;
import java.util.List;

/** Reads the steps that anybody's Raft writes, each with the whole state of its server. */
final class FlatSteps {

    private FlatSteps() {}

    /** The state in a line. {@code before} is the log in the server's previous line. */
    static TracedState step(JsonObject line, TracedLog before, FileLine place) throws HistoryFormatException {
        return new TracedState(
                place,
                TraceFields.name(line.get("server")),
                line.get("term").getAsLong(),
                line.get("role").getAsString().equals("LEADER"),
                line.has("commitIndex") ? line.get("commitIndex").getAsLong() : 0,
                log(line, before, place),
                false);
    }

    private static TracedLog log(JsonObject line, TracedLog before, FileLine place) throws HistoryFormatException {
        JsonObject snapshot = line.getAsJsonObject("snapshot");
        long start = snapshot == null ? 0 : snapshot.get("index").getAsLong();
        long term = snapshot == null || start == 0
                ? TracedLog.UNKNOWN_TERM
                : snapshot.get("term").getAsLong();
        TracedLog log = start < before.start().index() ? TracedLog.after(start, term) : before.compact(start, term);
        return log.withEntries(entries(line, start + 1, place));
    }

    private static List<TracedLog.Entry> entries(JsonObject line, long first, FileLine place)
            throws HistoryFormatException {
        var entries = new ArrayList<TracedLog.Entry>();
        for (JsonObject entry : TraceFields.objects(line, "log")) {
            long index = first + entries.size();
            if (entry.has("index") && entry.get("index").getAsLong() != index) {
                throw TraceFields.unexpected(
                        entry.get("index"),
                        "log[" + entries.size() + "].index",
                        index + " (the log begins at index 1, or after \"snapshot\")",
                        place);
            }
            String command = entry.has("command") ? JsonLine.command(entry.get("command")) : null;
            entries.add(new TracedLog.Entry(index, entry.get("term").getAsLong(), command));
        }
        return entries;
    }

    static Turn.Messages messages(JsonObject line, FileLine place) throws HistoryFormatException {
        String server = TraceFields.name(line.get("server"));
        String received =
                line.has("received") ? message(line.getAsJsonObject("received"), server, "to", "received", place) : "";
        var sent = new ArrayList<String>();
        for (JsonObject message : TraceFields.objects(line, "sent")) {
            sent.add(message(message, server, "from", "sent[" + sent.size() + "]", place));
        }
        return new Turn.Messages(received, false, sent);
    }

    /** The text of a message with both its ends. {@code own} is the end at which the server of the line is. */
    private static String message(JsonObject message, String server, String own, String path, FileLine place)
            throws HistoryFormatException {
        if (message.has(own) && !TraceFields.name(message.get(own)).equals(server)) {
            throw TraceFields.unexpected(message.get(own), path + "." + own, "the server of this line", place);
        }
        for (String end : List.of("from", "to")) {
            message.addProperty(end, message.has(end) ? TraceFields.name(message.get(end)) : server);
        }
        return JsonLine.canonical(message);
    }
}
