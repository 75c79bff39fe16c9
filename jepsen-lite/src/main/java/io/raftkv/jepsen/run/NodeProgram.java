package io.raftkv.jepsen.run;

import com.google.gson.JsonObject;
import io.raftkv.common.Internal;
import io.raftkv.jepsen.checker.ConsistencyModel;
import io.raftkv.jepsen.run.internal.JsonFields;
import io.raftkv.jepsen.run.internal.RunFile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A program that speaks Maelstrom's protocol, and the settings that only its tests have.
 *
 * @param command the program and its arguments
 * @param isInMemory whether it keeps no files, so that a search must not kill it
 * @param isLeaderOnly whether only the leader answers, so that the other servers need not
 * @param firstNode the number in the name of the first node, 0 or 1
 * @param faultInterval the mean time between the start and the end of faults; zero for the usual one
 * @param consistency what transactions must keep
 * @param availability the share of operations that must succeed, 0 to 1
 * @param keyCount how many keys are in use at a time; 0 for the workload's own number
 * @param maxTxnLength the most steps in a transaction, 1 to 1,000
 * @param maxWritesPerKey after how many operations the next key comes into use; 0 for the workload's own number
 * @param rateShare the share of the test's rate that the clients use, 0 to 1, for rates that are not whole numbers
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public record NodeProgram(
        List<String> command,
        boolean isInMemory,
        boolean isLeaderOnly,
        int firstNode,
        Latency latency,
        Duration faultInterval,
        Topology topology,
        ConsistencyModel consistency,
        double availability,
        int keyCount,
        int maxTxnLength,
        int maxWritesPerKey,
        double rateShare) {

    /** The usual {@link #maxTxnLength}. */
    public static final int TXN_LENGTH = 4;

    private static final int MOST = 1_000;

    /** A word of a command: plain characters, quoted texts and escaped characters. */
    private static final Pattern PIECE = Pattern.compile("(\\s+)|'([^']*)'|\"([^\"]*)\"|\\\\(.)|([^\\s'\"\\\\]+)");

    /**
     * Checks all values.
     *
     * @throws IllegalArgumentException if a value is wrong; the message names it and its range
     */
    public NodeProgram {
        command = List.copyOf(command);
        TestSpec.require(!command.isEmpty(), "node", "empty", "a command");
        TestSpec.require(firstNode == 0 || firstNode == 1, "first-node", firstNode, "0 or 1");
        TestSpec.require(
                faultInterval.isZero() || (faultInterval.toMillis() >= 100 && faultInterval.toHours() < 1),
                "nemesis-interval",
                faultInterval.toMillis() + " ms",
                "from 0.1 s to less than an hour");
        TestSpec.require(availability >= 0 && availability <= 1, "availability", availability, "total, or 0 to 1");
        TestSpec.require(keyCount >= 0 && keyCount <= MOST, "key-count", keyCount, "1 to " + MOST);
        TestSpec.require(maxTxnLength >= 1 && maxTxnLength <= MOST, "max-txn-length", maxTxnLength, "1 to " + MOST);
        TestSpec.require(maxWritesPerKey >= 0, "max-writes-per-key", maxWritesPerKey, "at least 1");
        TestSpec.require(rateShare >= 0 && rateShare <= 1, "rate-share", rateShare, "0 to 1");
    }

    /** A program with the usual settings. */
    public static NodeProgram of(List<String> command) {
        return new NodeProgram(
                command,
                false,
                false,
                1,
                Latency.NONE,
                Duration.ZERO,
                Topology.GRID,
                ConsistencyModel.STRICT_SERIALIZABLE,
                0,
                0,
                TXN_LENGTH,
                0,
                1);
    }

    /**
     * Splits a command at blanks, except within quotation marks or after a backslash. Nothing is expanded.
     *
     * @throws IllegalArgumentException if a quotation mark is not closed
     */
    public static List<String> words(String command) {
        var words = new ArrayList<String>();
        boolean isInWord = false;
        Matcher piece = PIECE.matcher(command);
        for (int at = 0; at < command.length(); at = piece.end()) {
            if (!piece.region(at, command.length()).lookingAt()) {
                throw new IllegalArgumentException("a quotation mark is not closed in " + command);
            }
            if (piece.group(1) == null) {
                String text = IntStream.rangeClosed(2, piece.groupCount())
                        .mapToObj(piece::group)
                        .filter(Objects::nonNull)
                        .collect(Collectors.joining());
                words.add(isInWord ? words.removeLast() + text : text);
            }
            isInWord = piece.group(1) == null;
        }
        return words;
    }

    /**
     * The constant that a flag's value names, such as {@code read-committed}.
     *
     * @throws IllegalArgumentException if there is none; the message lists all
     */
    public static <E extends Enum<E>> E parse(Class<E> type, String flag, String text) {
        var all = List.of(type.getEnumConstants());
        return all.stream()
                .filter(constant -> text(constant).equals(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(flag + " is '" + text + "', but must be one of "
                        + all.stream().map(NodeProgram::text).collect(Collectors.joining(", "))));
    }

    static String text(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The same with another latency. */
    public NodeProgram latency(Latency other) {
        return with(other, maxWritesPerKey);
    }

    /** The same program with another number of operations for each key. */
    public NodeProgram maxWritesPerKey(int other) {
        return with(latency, other);
    }

    private NodeProgram with(Latency otherLatency, int otherWritesPerKey) {
        return new NodeProgram(
                command,
                isInMemory,
                isLeaderOnly,
                firstNode,
                otherLatency,
                faultInterval,
                topology,
                consistency,
                availability,
                keyCount,
                maxTxnLength,
                otherWritesPerKey,
                rateShare);
    }

    /** The name of a node, whose place is counted from 0. */
    public String nodeName(int place) {
        return "n" + (firstNode + place);
    }

    /** The command as {@link #words} reads it. */
    public String commandText() {
        return command.stream().map(TestSpec::quoted).collect(Collectors.joining(" "));
    }

    /** The flags of {@code run} for this program, without those that have their usual values. */
    public String flags() {
        var usual = of(command).settings();
        var text = new StringBuilder("--node " + TestSpec.quoted(commandText()) + (isInMemory ? " --in-memory" : "")
                + (isLeaderOnly ? " --leader-only" : ""));
        settings().forEach((flag, value) -> {
            if (!value.equals(usual.get(flag))) {
                text.append(" --").append(flag).append(' ').append(value);
            }
        });
        return text.toString();
    }

    private Map<String, String> settings() {
        var settings = new LinkedHashMap<String, String>();
        settings.put("first-node", "" + firstNode);
        settings.put("latency", "" + latency.mean().toMillis());
        settings.put("latency-dist", text(latency.distribution()));
        settings.put("nemesis-interval", "" + faultInterval.toMillis() / 1e3);
        settings.put("topology", text(topology));
        settings.put("consistency-models", text(consistency));
        settings.put("availability", "" + availability);
        settings.put("key-count", "" + keyCount);
        settings.put("max-txn-length", "" + maxTxnLength);
        settings.put("max-writes-per-key", "" + maxWritesPerKey);
        return settings;
    }

    /**
     * Its part of a {@link RunFile}.
     *
     * @hidden
     */
    @Internal
    public JsonObject toJson() {
        var object = new JsonObject();
        object.addProperty("command", commandText());
        object.addProperty("in-memory", "" + isInMemory);
        if (isLeaderOnly) {
            object.addProperty("leader-only", "true");
        }
        settings().forEach(object::addProperty);
        if (rateShare < 1) {
            object.addProperty("rate-share", "" + rateShare);
        }
        return object;
    }

    /**
     * Reads the program of a saved run.
     *
     * @hidden
     */
    @Internal
    public static NodeProgram fromJson(JsonFields fields) {
        return new NodeProgram(
                words(fields.text("command")),
                Boolean.parseBoolean(fields.text("in-memory")),
                fields.has("leader-only") && Boolean.parseBoolean(fields.text("leader-only")),
                (int) number(fields, "first-node"),
                new Latency(
                        Duration.ofMillis((long) number(fields, "latency")),
                        parse(Latency.Distribution.class, "latency-dist", fields.text("latency-dist"))),
                Duration.ofMillis(Math.round(1e3 * number(fields, "nemesis-interval"))),
                parse(Topology.class, "topology", fields.text("topology")),
                parse(ConsistencyModel.class, "consistency-models", fields.text("consistency-models")),
                number(fields, "availability"),
                (int) number(fields, "key-count"),
                (int) number(fields, "max-txn-length"),
                (int) number(fields, "max-writes-per-key"),
                fields.has("rate-share") ? number(fields, "rate-share") : 1);
    }

    private static double number(JsonFields fields, String name) {
        String text = fields.text(name);
        try {
            return Double.parseDouble(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("\"" + name + "\" of the program must be a number, but is " + text, e);
        }
    }
}
