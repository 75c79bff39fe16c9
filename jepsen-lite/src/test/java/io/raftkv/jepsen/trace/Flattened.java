package io.raftkv.jepsen.trace;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Writes a recording of this project's servers again as a foreign Raft would: flat, without times, server by server. */
final class Flattened {

    private final JsonObject state = new JsonObject();
    private final TreeMap<Long, JsonObject> log = new TreeMap<>();
    private final StringBuilder text = new StringBuilder();
    private final Map<Long, JsonObject> snapshots = new HashMap<>();

    static String of(String recording) {
        var text = new StringBuilder();
        for (String run : recording.split("\\{\"servers\":\\[]}\n")) {
            var servers = new TreeMap<String, Flattened>();
            run.lines()
                    .map(row -> JsonParser.parseString(row).getAsJsonObject())
                    .filter(line -> line.has("after"))
                    .forEach(line -> servers.computeIfAbsent(line.get("server").getAsString(), id -> new Flattened())
                            .add(line));
            servers.descendingMap().values().forEach(server -> text.append(server.text));
            text.append("{\"servers\":[]}\n");
        }
        return text.toString();
    }

    private void add(JsonObject line) {
        JsonObject after = line.getAsJsonObject("after");
        after.asMap().forEach(state::add);
        long first = state.get("firstIndex").getAsLong();
        JsonObject last = state.getAsJsonObject("last");
        if (after.has("terms")) {
            start(first, last, TraceFields.objects(after, "terms"));
        }
        JsonObject effects = line.getAsJsonObject("effects");
        TraceFields.objects(effects, "writes").forEach(this::write);

        var step = new JsonObject();
        step.add("server", line.get("server"));
        step.add("term", state.get("currentTerm"));
        List.of("role", "commitIndex", "votedFor").forEach(name -> step.add(name, state.get(name)));
        if (first > 1) {
            step.add("snapshot", snapshots.getOrDefault(first - 1, position(first - 1, 0)));
        }
        var entries = new JsonArray();
        log.subMap(first, last.get("index").getAsLong() + 1).values().forEach(entries::add);
        step.add("log", entries);
        if (line.get("input") instanceof JsonObject input && input.has("message")) {
            step.add("received", message(input.getAsJsonObject("message")));
        }
        var sent = new JsonArray();
        List.of("messages", "messagesWhenDurable", "snapshotsToSend")
                .forEach(name -> TraceFields.objects(effects, name).forEach(message -> sent.add(message(message))));
        step.add("sent", sent);
        text.append(step).append('\n');
    }

    private void start(long first, JsonObject last, List<JsonObject> terms) {
        for (JsonObject run : terms) {
            for (long index = run.get("index").getAsLong();
                    index <= last.get("index").getAsLong();
                    index++) {
                log.put(index, position(index, run.get("term").getAsLong()));
            }
        }
        log.headMap(first).clear();
    }

    private void write(JsonObject write) {
        for (JsonObject written : TraceFields.objects(write, "entries")) {
            JsonObject entry = position(
                    written.get("index").getAsLong(), written.get("term").getAsLong());
            entry.add("command", written.get("payload"));
            log.put(written.get("index").getAsLong(), entry);
        }
        if (write.has("snapshot")) {
            JsonObject end = write.getAsJsonObject("snapshot").getAsJsonObject("lastIncluded");
            long index = end.get("index").getAsLong();
            snapshots.put(index, position(index, end.get("term").getAsLong()));
        }
    }

    private static JsonObject position(long index, long term) {
        var position = new JsonObject();
        position.addProperty("index", index);
        position.addProperty("term", term);
        return position;
    }

    private static JsonObject message(JsonObject record) {
        var message = new JsonObject();
        message.add("type", record.get("kind"));
        List.of("from", "to", "term", "prevLog", "voteGranted", "matchIndex")
                .forEach(name -> message.add(name, record.get(name)));
        return message;
    }
}
