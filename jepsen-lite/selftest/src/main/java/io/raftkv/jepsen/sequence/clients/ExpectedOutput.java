package io.raftkv.jepsen.sequence.clients;

import static io.raftkv.jepsen.sequence.ScenarioFailure.requireEqual;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.raftkv.client.KeyValue;
import io.raftkv.client.WatchEvent;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/** The values that a command must print in one format, in order. Names, headers, zeros and false are left out. */
final class ExpectedOutput {
    private static final String HEADER = "(?i)cluster_?id|member_?id|raft_?term|revision";

    private final TestedStore store;
    private final String format;
    private final boolean isHex;
    private final List<String> values = new ArrayList<>();

    ExpectedOutput(TestedStore store, String format, boolean isHex) {
        this.store = store;
        this.format = format;
        this.isHex = isHex && (format.equals("simple") || format.equals("table"));
    }

    String flags() {
        return " -w " + format + (isHex ? " --hex" : "");
    }

    /** Adds values that only the formats with these initials show: simple, json, fields, table. */
    ExpectedOutput in(String initials, Object... shown) {
        if (initials.indexOf(format.charAt(0)) >= 0) {
            Stream.of(shown).forEach(each -> values.add(each instanceof ByteString raw ? text(raw) : each.toString()));
        }
        return this;
    }

    String text(ByteString bytes) {
        return switch (format) {
            case "json" -> Base64.getEncoder().encodeToString(bytes.toByteArray());
            case "fields" -> quoted(bytes.toStringUtf8());
            default -> isHex ? HexFormat.of().withPrefix("\\x").formatHex(bytes.toByteArray()) : bytes.toStringUtf8();
        };
    }

    static String quoted(String text) {
        return '"' + text.replaceAll("[\"\\\\]", "\\\\$0").replace("\t", "\\t").replace("\0", "\\x00") + '"';
    }

    ExpectedOutput pairs(List<KeyValue> pairs) {
        for (var pair : pairs) {
            in("sjft", pair.key()).in("st", pair.value());
            in("jft", pair.createRevision(), pair.modRevision(), pair.version());
            in("jf", pair.value(), pair.lease()).in("t", Long.toHexString(pair.lease()));
        }
        return this;
    }

    void event(WatchEvent event) {
        var previous = Stream.ofNullable(event.previous()).toList();
        in("sft", event.type()).in("j", event.type() == WatchEvent.Type.DELETE ? 1 : 0);
        pairs(format.matches("simple|fields") ? previous : List.of()).pairs(List.of(event.pair()));
        pairs(format.equals("json") ? previous : List.of());
    }

    /** Adds an event as {@code history} prints it. */
    void version(WatchEvent event) {
        var pair = event.pair();
        String value = text(pair.value()).replace("\t", "\\x09");
        in("s", (pair.modRevision() + " " + event.type() + " " + value).strip());
        in("t", pair.modRevision(), event.type(), pair.version(), value);
        if (format.matches("json|fields")) {
            event(event);
        }
    }

    void check(String line, String input) {
        compare(line + " " + input, store.kvctl(line + flags(), input).require(0));
    }

    void compare(String line, String output) {
        var seen = switch (format) {
            case "json" -> output.lines().flatMap(each -> leaves(JsonParser.parseString(each)));
            case "fields" -> split(output, "(?m)\n|^\"(" + HEADER + ")\" : .*|^\"\\w+\" : ");
            case "table" -> split(output, "\\+[-+]+\n[| A-Z]+\n[-+]+|\\+[-+]+|\n| *\\| *");
            default -> output.lines();
        };
        requireEqual("the values printed by kvctl " + line + flags(), significant(seen), significant(values.stream()));
    }

    private static Stream<String> split(String text, String separator) {
        return Stream.of(text.split(separator, -1));
    }

    private static List<String> significant(Stream<String> all) {
        return all.filter(value -> !value.matches("|0|false|null")).toList();
    }

    private static Stream<String> leaves(JsonElement json) {
        if (json.isJsonObject()) {
            return json.getAsJsonObject().entrySet().stream()
                    .filter(field -> !field.getKey().matches(HEADER))
                    .flatMap(field -> leaves(field.getValue()));
        }
        return json.isJsonArray()
                ? json.getAsJsonArray().asList().stream().flatMap(ExpectedOutput::leaves)
                : Stream.of(json.isJsonNull() ? "" : json.getAsString());
    }
}
