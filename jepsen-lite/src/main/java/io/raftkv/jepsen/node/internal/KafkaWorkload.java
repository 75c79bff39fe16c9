package io.raftkv.jepsen.node.internal;

import io.raftkv.jepsen.checker.Checker;
import io.raftkv.jepsen.checker.KafkaChecker;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.run.NodeProgram;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Clients send messages to logs, poll from where they have stopped, and commit how far they have come. */
final class KafkaWorkload implements NodeWorkload {

    private final Keys keys;

    /** For each client and key, the offset of the last message that it has polled. */
    private final Map<Integer, Map<String, Long>> polled = new HashMap<>();

    /** For each key, the offsets of acknowledged messages, and those that a poll has returned. */
    private final Map<String, TreeSet<Long>> acknowledged = new TreeMap<>();

    private final Map<String, Set<Long>> returned = new HashMap<>();

    KafkaWorkload(NodeProgram program) {
        keys = new Keys(program, 4, 64);
    }

    @Override
    public NodeRequest next(Turn turn) {
        var seen = polled.computeIfAbsent(turn.client(), none -> new HashMap<>());
        var some = new TreeSet<>(List.of("" + keys.toRead(turn), "" + keys.toRead(turn)));
        int kind = turn.random().nextInt(10);
        if (kind < 4) {
            String key = "" + keys.toWrite(turn);
            long message = turn.number();
            var body = Body.of("send", "key", key, "msg", message);
            return new NodeRequest("send", key, message, body, answer -> {
                acknowledged.computeIfAbsent(key, none -> new TreeSet<>()).add(answer.number("offset"));
                return answer.number("offset");
            });
        }
        if (kind == 4) {
            var body = Body.of("list_committed_offsets", "keys", List.copyOf(some));
            return new NodeRequest("list_committed_offsets", null, List.copyOf(some), body, KafkaWorkload::committed);
        }
        var offsets = new TreeMap<String, Long>();
        if (kind == 5 && seen.keySet().containsAll(some)) {
            some.forEach(key -> offsets.put(key, seen.get(key)));
            return commit(offsets);
        }
        some.forEach(key -> offsets.put(key, seen.getOrDefault(key, -1L) + 1));
        return poll("poll", offsets, seen);
    }

    private NodeRequest poll(String function, Map<String, Long> offsets, Map<String, Long> seen) {
        return new NodeRequest(function, null, offsets, Body.of("poll", "offsets", offsets), answer -> {
            var logs = new Body(answer.object("msgs"));
            var result = new HashMap<String, List<?>>();
            for (Object name : logs.fields().keySet()) {
                String key = String.valueOf(name);
                result.put(key, logs.list(key));
                for (Object entry : logs.list(key)) {
                    if (!(entry instanceof List<?> pair
                            && pair.size() == 2
                            && pair.getFirst() instanceof Long offset)) {
                        throw logs.wrong(key, "pairs of an offset and a message");
                    }
                    seen.merge(key, offset, Math::max);
                    returned.computeIfAbsent(key, none -> new HashSet<>()).add(offset);
                }
            }
            return result;
        });
    }

    private static Object committed(Body answer) {
        var offsets = new Body(answer.object("offsets"));
        offsets.fields().keySet().forEach(key -> offsets.number(String.valueOf(key)));
        return offsets.fields();
    }

    @Override
    public List<NodeRequest> finalRequests(String node) {
        return keys.written().stream()
                .map(key -> poll("poll", Map.of("" + key, 0L), new HashMap<>()))
                .toList();
    }

    /** Polls each key from its first unseen message, for as long as that reveals some. */
    @Override
    public Iterator<NodeRequest> followUps() {
        return new Iterator<>() {
            // By key, the offset of the last poll.
            private final Map<String, Long> asked = new HashMap<>();

            private final Deque<String> open = new ArrayDeque<>(acknowledged.keySet());

            @Override
            public boolean hasNext() {
                while (!open.isEmpty()
                        && firstUnseen(open.getFirst())
                                .filter(offset -> !offset.equals(asked.get(open.getFirst())))
                                .isEmpty()) {
                    open.removeFirst();
                }
                return !open.isEmpty();
            }

            @Override
            public NodeRequest next() {
                String key = open.getFirst();
                long offset = firstUnseen(key).orElseThrow();
                asked.put(key, offset);
                return poll("final-poll", Map.of(key, offset), new HashMap<>());
            }
        };
    }

    private Optional<Long> firstUnseen(String key) {
        var offsets = acknowledged.getOrDefault(key, new TreeSet<>());
        while (!offsets.isEmpty() && returned.getOrDefault(key, Set.of()).contains(offsets.first())) {
            offsets.removeFirst();
        }
        return offsets.stream().findFirst();
    }

    @Override
    public List<String> requiredKinds() {
        return List.of("send", "poll", "commit_offsets", "list_committed_offsets");
    }

    /** A client commits only what it has polled, which later turns may never produce. */
    @Override
    public List<NodeRequest> demonstration(String kind, Supplier<Turn> turns) {
        if (!kind.equals("commit_offsets")) {
            return NodeWorkload.super.demonstration(kind, turns);
        }
        return returned.entrySet().stream()
                .limit(1)
                .map(log -> commit(Map.of(log.getKey(), Collections.max(log.getValue()))))
                .toList();
    }

    private static NodeRequest commit(Map<String, Long> offsets) {
        return NodeRequest.of("commit_offsets", null, offsets, Body.of("commit_offsets", "offsets", offsets));
    }

    @Override
    public boolean mayHeal(Verdict.Invalid violation) {
        return violation.kinds().contains(KafkaChecker.UNSEEN);
    }

    @Override
    public Checker checker() {
        return new KafkaChecker();
    }
}
