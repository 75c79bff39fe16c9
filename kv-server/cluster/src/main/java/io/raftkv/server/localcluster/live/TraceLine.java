package io.raftkv.server.localcluster.live;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.raftkv.raft.core.Rule;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A line of a {@link io.raftkv.raft.node.JsonTrace}. Busy servers write more lines than can be parsed, so the accessors rely on
 * the order of the fields and parse only their own. A quotation mark inside a key or a value is escaped, so no command
 * can imitate a field.
 *
 * @param text without the line end
 */
record TraceLine(String text) {

    /** The rules of a heartbeat and its response. */
    private static final Set<String> OF_HEARTBEATS = Set.of(
            Rule.HEARTBEAT.name(),
            Rule.RESET_ELECTION_TIMER.name(),
            Rule.FOLLOWER_MATCHES.name(),
            Rule.SEND_ENTRIES.name());

    long server() {
        return Long.parseLong(between("{\"server\":", ","));
    }

    /** The machine's monotonic time, in nanoseconds. */
    long now() {
        return Long.parseLong(between(",\"now\":", ","));
    }

    private String between(String before, String after) {
        int start = text.indexOf(before) + before.length();
        return text.substring(start, text.indexOf(after, start));
    }

    List<String> rules() {
        String names = between(",\"rules\":[", "]").replace("\"", "");
        return names.isEmpty() ? List.of() : List.of(names.split(",", -1));
    }

    /** The fields {@code before} and {@code after}, and {@code name} if this is a start. */
    JsonObject change() {
        return JsonParser.parseString("{" + text.substring(text.lastIndexOf(",\"before\":{") + 1))
                .getAsJsonObject();
    }

    JsonObject parse() {
        return JsonParser.parseString(text).getAsJsonObject();
    }

    /** Whether this line has the whole state of its server, as at a start or at the beginning of a file. */
    boolean isState() {
        return text.contains(",\"before\":{},\"after\":{\"role\"");
    }

    boolean changesState() {
        return !text.endsWith(",\"after\":{}}");
    }

    /** Whether this step only sends, receives or answers a heartbeat. */
    boolean isHeartbeat() {
        return !changesState()
                && OF_HEARTBEATS.containsAll(rules())
                && !text.contains("\"entries\":[{")
                && !text.contains("\"reached\":{")
                && !text.contains("\"refusals\"")
                && !text.contains("\"grantedReads\"")
                && !text.contains("\"kind\":\"Forwarded")
                && !text.contains("VoteResponse\"");
    }

    /** The positive response to AppendEntries that arrives in this step, if one does. */
    Optional<JsonObject> acceptance() {
        return text.contains("\"message\":{\"kind\":\"AppendEntriesResponse.Accepted\"")
                ? Optional.of(JsonParser.parseString("{" + between("\"message\":{", "}") + "}")
                        .getAsJsonObject())
                : Optional.empty();
    }

    /** The writes of one kind, such as {@code Truncate}, in this step. */
    List<JsonObject> writes(String kind) {
        if (!text.contains(kind + "\"")) {
            return List.of();
        }
        JsonArray writes = parse().getAsJsonObject("effects").getAsJsonArray("writes");
        return writes == null
                ? List.of()
                : writes.asList().stream()
                        .map(JsonElement::getAsJsonObject)
                        .filter(write -> write.get("kind").getAsString().endsWith(kind))
                        .toList();
    }
}
