package io.raftkv.jepsen.node;

import io.raftkv.jepsen.history.PlainJson;
import io.raftkv.jepsen.node.internal.Body;
import io.raftkv.jepsen.node.internal.NodeMessage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The stores that nodes can use, each with the weakest behaviour that its promise allows. They never fail. */
final class MaelstromServices {

    static final List<String> NAMES = List.of("lin-kv", "seq-kv", "lww-kv", "lin-tso");

    /** How many writes a reader of seq-kv may be behind. */
    private static final int MAX_STALENESS = 32;

    private static final int LWW_COPIES = 3;

    /** A value with the number of the write that stored it. */
    private record Version(long number, @Nullable Object value) {}

    /** The response to a request, and the version that it writes, if any. */
    private record Effect(Body answer, @Nullable Version written) {}

    private final RandomGenerator random;
    private long writes;
    private long timestamp;

    // Keys are JSON texts, because they may be any value.
    private final Map<String, Version> linearizable = new HashMap<>();

    private final Map<String, NavigableMap<Long, Version>> sequential = new HashMap<>();
    private final Map<String, Long> seenBy = new HashMap<>();
    private long sequentialWrites;

    private final Map<String, @Nullable Version[]> copies = new HashMap<>();

    MaelstromServices(RandomGenerator random) {
        this.random = random;
    }

    /** Executes a node's request to one of the {@link #NAMES}. */
    NodeMessage answer(String node, NodeMessage request) {
        try {
            return request.reply(
                    switch (request.dest()) {
                        case "lin-kv" -> linearizable(request.body());
                        case "seq-kv" -> sequential(node, request.body());
                        case "lww-kv" -> lastWriteWins(request.body());
                        default -> request.body().is("ts") ? Body.of("ts_ok", "ts", timestamp++) : unknown("ts");
                    });
        } catch (IllegalArgumentException malformed) {
            return request.reply(Body.error(12, String.valueOf(malformed.getMessage())));
        }
    }

    private static Body unknown(String types) {
        return Body.error(10, "this service knows only " + types);
    }

    private static String key(Body request) {
        return PlainJson.write(request.value("key"));
    }

    private Body linearizable(Body request) {
        var effect = execute(request, linearizable.get(key(request)), ++writes);
        if (effect.written() != null) {
            linearizable.put(key(request), effect.written());
        }
        return effect.answer();
    }

    /** A request that would change nothing may see any state since the last one that its node has seen. */
    private Body sequential(String node, Body request) {
        var versions = sequential.computeIfAbsent(key(request), none -> new TreeMap<>());
        long oldest = Math.max(seenBy.getOrDefault(node, 0L), sequentialWrites - MAX_STALENESS);
        long state = random.nextLong(oldest, sequentialWrites + 1);
        var effect = execute(request, versionAt(state, versions), sequentialWrites + 1);
        if (effect.written() != null) {
            state = sequentialWrites;
            effect = execute(request, versionAt(state, versions), sequentialWrites + 1);
        }
        if (effect.written() != null) {
            state = ++sequentialWrites;
            versions.put(state, effect.written());
            if (versions.size() > MAX_STALENESS + 1) {
                versions.pollFirstEntry();
            }
        }
        seenBy.put(node, state);
        return effect.answer();
    }

    private static @Nullable Version versionAt(long state, NavigableMap<Long, Version> versions) {
        var entry = versions.floorEntry(state);
        return entry == null ? null : entry.getValue();
    }

    /** Each request reaches one copy, which may first hear from another. */
    private Body lastWriteWins(Body request) {
        var versions = copies.computeIfAbsent(key(request), none -> new Version[LWW_COPIES]);
        int copy = random.nextInt(LWW_COPIES);
        Version own = versions[copy];
        Version gossip = versions[random.nextInt(LWW_COPIES)];
        Version known = gossip != null && (own == null || gossip.number() > own.number()) ? gossip : own;
        var effect = execute(request, known, ++writes);
        versions[copy] = effect.written() == null ? known : effect.written();
        return effect.answer();
    }

    private static Effect execute(Body request, @Nullable Version current, long number) {
        var absent = new Effect(Body.error(20, "the key does not exist"), null);
        return switch (request.text("type")) {
            case "read" -> current == null ? absent : new Effect(Body.of("read_ok", "value", current.value()), null);
            case "write" -> new Effect(Body.of("write_ok"), new Version(number, request.value("value")));
            case "cas" -> {
                var swapped = new Effect(Body.of("cas_ok"), new Version(number, request.value("to")));
                if (current == null) {
                    yield Boolean.TRUE.equals(request.fields().get("create_if_not_exists")) ? swapped : absent;
                }
                yield Objects.equals(current.value(), request.value("from"))
                        ? swapped
                        : new Effect(Body.error(22, "the key has another value"), null);
            }
            default -> new Effect(unknown("read, write and cas"), null);
        };
    }
}
