package io.raftkv.server.localcluster.live;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonSyntaxException;
import com.google.gson.stream.JsonReader;
import io.raftkv.raft.core.Rule;
import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A line of a {@link io.raftkv.raft.node.JsonTrace}.
 *
 * @param text without the line end
 * @param fields the same, parsed
 */
record TraceLine(String text, JsonObject fields) {

    /** The rules of a heartbeat and its response. */
    private static final Set<String> OF_HEARTBEATS = Set.of(
            Rule.HEARTBEAT.name(),
            Rule.RESET_ELECTION_TIMER.name(),
            Rule.FOLLOWER_MATCHES.name(),
            Rule.SEND_ENTRIES.name());

    TraceLine(String text) {
        this(text, JsonParser.parseString(text).getAsJsonObject());
    }

    /** The {@link #now} of a line. It reads no further, so that lines can wait for their turn as mere text, which is smaller. */
    static long nowOf(String text) {
        try (var json = new JsonReader(new StringReader(text))) {
            json.beginObject();
            while (!json.nextName().equals("now")) {
                json.skipValue();
            }
            return json.nextLong();
        } catch (IOException malformed) {
            throw new JsonSyntaxException(malformed);
        }
    }

    long server() {
        return fields.get("server").getAsLong();
    }

    /** The machine's monotonic time, in nanoseconds. */
    long now() {
        return fields.get("now").getAsLong();
    }

    List<String> rules() {
        return fields.getAsJsonArray("rules").asList().stream()
                .map(JsonElement::getAsString)
                .toList();
    }

    /** The new values of what this step changes in its server's state. */
    JsonObject after() {
        return fields.getAsJsonObject("after");
    }

    /** Whether this line has the whole state of its server, as at a start or at the beginning of a file. */
    boolean isState() {
        return fields.getAsJsonObject("before").isEmpty() && after().has("role");
    }

    boolean changesState() {
        return !after().isEmpty();
    }

    /** Whether this step only sends, receives or answers a heartbeat. */
    boolean isHeartbeat() {
        return !changesState() && OF_HEARTBEATS.containsAll(rules()) && !hasMoreThanHeartbeats(fields);
    }

    private static boolean hasMoreThanHeartbeats(JsonElement element) {
        return switch (element) {
            case JsonArray array -> array.asList().stream().anyMatch(TraceLine::hasMoreThanHeartbeats);
            case JsonObject object ->
                (object.get("entries") instanceof JsonArray entries && !entries.isEmpty())
                        || object.get("reached") instanceof JsonObject
                        || object.has("refusals")
                        || object.has("grantedReads")
                        || kindOf(object).startsWith("Forwarded")
                        || kindOf(object).endsWith("VoteResponse")
                        || object.asMap().values().stream().anyMatch(TraceLine::hasMoreThanHeartbeats);
            default -> false;
        };
    }

    /** The message that arrives in this step, if one does. */
    Optional<JsonObject> message() {
        return fields.get("input") instanceof JsonObject input
                ? Optional.ofNullable(input.getAsJsonObject("message"))
                : Optional.empty();
    }

    /** The positive response to AppendEntries that arrives in this step, if one does. */
    Optional<JsonObject> acceptance() {
        return message().filter(message -> kindOf(message).equals("AppendEntriesResponse.Accepted"));
    }

    /** The writes of one kind, such as {@code Truncate}, in this step. */
    List<JsonObject> writes(String kind) {
        JsonArray writes = fields.getAsJsonObject("effects").getAsJsonArray("writes");
        return writes == null
                ? List.of()
                : writes.asList().stream()
                        .map(JsonElement::getAsJsonObject)
                        .filter(write -> kindOf(write).endsWith(kind))
                        .toList();
    }

    private static String kindOf(JsonObject object) {
        return object.has("kind") ? object.get("kind").getAsString() : "";
    }
}
