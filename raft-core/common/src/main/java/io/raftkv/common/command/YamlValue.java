package io.raftkv.common.command;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * A value in a YAML file. It is read as it was typed, so a user named {@code no} or {@code 007} keeps that name. All methods
 * throw an {@link IllegalArgumentException} with the line if the value is not what they expect.
 *
 * @param name what the value is called in messages
 */
public record YamlValue(String name, Node node) {

    /** The values of a mapping, by name. */
    public record Fields(YamlValue owner, Map<String, YamlValue> all) {

        public YamlValue required(String field) {
            var entry = all.get(field);
            if (entry == null) {
                throw owner.wrong("needs " + field);
            }
            return entry;
        }

        public <T> @Nullable T optional(String field, Function<YamlValue, T> read) {
            return all.containsKey(field) ? read.apply(required(field)) : null;
        }

        public List<YamlValue> list(String field) {
            return all.containsKey(field) ? required(field).list() : List.of();
        }
    }

    public Fields fields(String... known) {
        if (!(node instanceof MappingNode mapping)) {
            throw wrong("must have fields such as '" + known[0] + ": ...'");
        }
        return fields(mapping, List.of(known));
    }

    /** The values of a mapping whose names the user chooses. */
    public Map<String, YamlValue> entries() {
        if (!(node instanceof MappingNode mapping)) {
            throw wrong("must have indented lines such as 'name: value'");
        }
        return fields(mapping, List.of()).all();
    }

    public boolean isMapping() {
        return node instanceof MappingNode;
    }

    public boolean isList() {
        return node instanceof SequenceNode;
    }

    private Fields fields(MappingNode mapping, List<String> known) {
        var all = new LinkedHashMap<String, YamlValue>();
        for (var pair : mapping.getValue()) {
            var key = new YamlValue(name, pair.getKeyNode());
            String field = key.text();
            if (!known.isEmpty() && !known.contains(field)) {
                throw key.wrong("has no field '" + field + "', only " + String.join(", ", known));
            }
            if (all.put(field, new YamlValue(field, pair.getValueNode())) != null) {
                throw key.wrong("has " + field + " twice");
            }
        }
        return new Fields(this, all);
    }

    /** A name without a value is refused, because taking it for an empty list would delete everything. */
    public List<YamlValue> list() {
        if (!(node instanceof SequenceNode sequence)) {
            throw wrong("must be a list; write [] for an empty one");
        }
        return sequence.getValue().stream()
                .map(item -> new YamlValue("an item of " + name, item))
                .toList();
    }

    public String text() {
        if (!(node instanceof ScalarNode scalar) || scalar.getTag().equals(Tag.NULL)) {
            throw wrong("must be one value; put text in quotation marks if it is empty or looks like YAML");
        }
        if (scalar.getTag().equals(Tag.BINARY) || !scalar.getTag().startsWith(Tag.PREFIX)) {
            throw wrong("has the tag " + scalar.getTag().getValue().replace(Tag.PREFIX, "!!")
                    + ", which is not supported; put text that begins with ! in quotation marks");
        }
        String text = scalar.getValue();
        if (scalar.isPlain() && text.matches("(?s)[\u2018-\u201F].*")) {
            throw wrong("begins with a curly quotation mark: use \" or '");
        }
        if (scalar.isPlain() && text.contains("\u00A0")) {
            throw wrong("contains a no-break space: replace it with a space");
        }
        return text;
    }

    public String word() {
        if (text().isBlank()) {
            throw wrong("is empty");
        }
        return text();
    }

    public boolean truth() {
        return switch (text().toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on" -> true;
            case "false", "no", "off" -> false;
            default -> throw wrong("must be true or false, not '" + text() + "'");
        };
    }

    public long number(long least) {
        if (!text().matches("\\d{1,18}") || Long.parseLong(text()) < least) {
            throw wrong("must be a whole number from " + least + " without a unit, not '" + text() + "'");
        }
        return Long.parseLong(text());
    }

    public IllegalArgumentException wrong(String problem) {
        return new IllegalArgumentException(
                "line " + (node.getStartMark().getLine() + 1) + ": " + name + " " + problem);
    }
}
