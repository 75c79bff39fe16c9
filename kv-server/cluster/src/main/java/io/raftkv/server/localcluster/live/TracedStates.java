package io.raftkv.server.localcluster.live;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The state of each server after some lines of the traces. A recording can begin with it in place of these lines. */
final class TracedStates {

    /** Earlier terms are far outside the part of a log that the page shows. */
    private static final int MAX_TERMS = 200;

    /** By name, a line that has the whole state. */
    private final Map<String, JsonObject> states = new TreeMap<>();

    /** Also of members that have been replaced, or have not started. */
    private final Map<Long, String> namesById = new HashMap<>();

    private final Map<String, String> namesByAddress = new HashMap<>();

    void nameAddress(String address, String name) {
        namesByAddress.put(address, name);
    }

    /** Returns whether the line has the id of a server for the first time. */
    boolean learnNames(TraceLine line) {
        int known = namesById.size();
        if (line.isState()) {
            namesById.put(line.server(), line.fields().get("name").getAsString());
        }
        if (line.after().get("configuration") instanceof JsonObject configuration
                && configuration.get("addresses") instanceof JsonObject addresses) {
            addresses
                    .asMap()
                    .forEach((id, address) -> Optional.ofNullable(namesByAddress.get(address.getAsString()))
                            .ifPresent(name -> namesById.putIfAbsent(Long.parseLong(id), name)));
        }
        return namesById.size() > known;
    }

    Map<Long, String> namesById() {
        return namesById;
    }

    /** The names of the members in the log of the server that has committed the most. */
    List<String> members() {
        return states.values().stream()
                .map(state -> state.getAsJsonObject("after"))
                .max(Comparator.comparingLong(state -> number(state, "commitIndex")))
                .map(state ->
                        names(state.getAsJsonObject("configuration"), "voters", "oldVoters", "learners", "joining"))
                .orElse(List.of());
    }

    /** The sorted names of the servers in these lists of a configuration. */
    List<String> names(JsonObject configuration, String... lists) {
        return Stream.of(lists)
                .flatMap(list -> configuration.getAsJsonArray(list).asList().stream())
                .map(id -> nameOf(id.getAsLong()))
                .distinct()
                .sorted()
                .toList();
    }

    /** Ignores a step of a server whose state is not known. */
    void apply(TraceLine line) {
        if (line.isState()) {
            var state = line.fields();
            states.put(state.get("name").getAsString(), state);
            return;
        }
        lineOf(line.server()).ifPresent(state -> {
            state.addProperty("now", line.now());
            if (line.changesState()) {
                change(state.getAsJsonObject("after"), line);
            }
        });
    }

    private static void change(JsonObject state, TraceLine line) {
        long lastTerm = number(state, "last", "term");
        long lastIndex = number(state, "last", "index");
        line.after().asMap().forEach(state::add);
        if (number(state, "last", "term") != lastTerm || number(state, "last", "index") < lastIndex) {
            updateTerms(state.getAsJsonArray("terms"), line);
        }
    }

    /** {@code terms} has the first entry of each term in the log. */
    private static void updateTerms(JsonArray terms, TraceLine line) {
        List<JsonElement> firsts = terms.asList();
        for (JsonObject truncate : line.writes("Truncate")) {
            firsts.removeIf(first -> number(first, "index") >= number(truncate, "fromIndex"));
        }
        if (!line.writes("Reset").isEmpty()) {
            firsts.clear();
        }
        for (JsonObject append : line.writes("Append")) {
            for (JsonElement entry : append.getAsJsonArray("entries")) {
                if (firsts.isEmpty() || number(firsts.getLast(), "term") != number(entry, "term")) {
                    var first = new JsonObject();
                    first.addProperty("index", number(entry, "index"));
                    first.addProperty("term", number(entry, "term"));
                    firsts.add(first);
                }
            }
        }
        while (firsts.size() > MAX_TERMS) {
            firsts.removeFirst();
        }
    }

    /** The number in these nested fields. */
    static long number(JsonElement element, String... path) {
        JsonElement found = element;
        for (String field : path) {
            found = found.getAsJsonObject().get(field);
        }
        return found.getAsLong();
    }

    private Optional<JsonObject> lineOf(long server) {
        return states.values().stream()
                .filter(state -> number(state, "server") == server)
                .findFirst();
    }

    /** The fields of {@link io.raftkv.raft.node.ServerState} of a server. */
    Optional<JsonObject> stateOf(long server) {
        return lineOf(server).map(state -> state.getAsJsonObject("after"));
    }

    /** The name of a server; its id in hexadecimal if it writes no trace. */
    String nameOf(long server) {
        return lineOf(server)
                .map(state -> state.get("name").getAsString())
                .orElse(namesById.getOrDefault(server, Long.toHexString(server)));
    }

    Optional<Long> idOf(String name) {
        return Optional.ofNullable(states.get(name)).map(state -> number(state, "server"));
    }

    /** The names of the servers whose states are known. */
    List<String> names() {
        return List.copyOf(states.keySet());
    }

    /** The line with which a recording of this server begins. */
    String line(String name) {
        return String.valueOf(states.get(name));
    }
}
