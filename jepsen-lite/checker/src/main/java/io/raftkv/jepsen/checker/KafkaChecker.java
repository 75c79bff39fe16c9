package io.raftkv.jepsen.checker;

import io.raftkv.jepsen.checker.explain.Answered;
import io.raftkv.jepsen.checker.explain.Explanations;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.history.Operation;
import io.raftkv.jepsen.history.PlainJson;
import io.raftkv.jepsen.model.Arguments;
import io.raftkv.jepsen.model.UnsuitableEventException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks logs whose messages have offsets, which may have gaps. Operations:
 *
 * <ul>
 *   <li>{@code send} of a message that is new, to the log of its key; answers the offset
 *   <li>{@code poll} of a map from keys to first offsets; answers a map from keys to lists of {@code [offset, message]}. A list
 *       may end early, but skips nothing
 *   <li>{@code final-poll}: the same, after the servers have had time to recover. Its list may be empty only if no acknowledged
 *       message from its offset on is {@linkplain #UNSEEN unseen}
 *   <li>{@code commit_offsets} of a map from keys to offsets, and {@code list_committed_offsets}, which answers such a map
 * </ul>
 */
public final class KafkaChecker implements Checker {

    /** The kind of violation in which an acknowledged message never appears in a poll. */
    public static final String UNSEEN = "unseen";

    /** So many lists without the client's own commit are not just late. */
    private static final int STALE_LISTS = 20;

    /** A message at an offset, with the operation that showed it there. */
    private record Entry(String key, long offset, @Nullable Object message, Operation witness) {
        @Override
        public String toString() {
            return "message " + Explanations.cut(PlainJson.write(message)) + " at offset " + offset + " of key "
                    + Explanations.cut(key);
        }
    }

    private record Sent(String key, @Nullable Object message) {}

    @Override
    public String name() {
        return "kafka";
    }

    @Override
    public Verdict check(History history) throws UnsuitableEventException {
        var answered = Answered.in(history);
        var acknowledged = new ArrayList<Entry>();
        var polls = new LinkedHashMap<Answered, List<Entry>>();
        for (Answered each : answered) {
            if (each.is("send")) {
                acknowledged.add(
                        new Entry(each.key(), each.answer(Long.class, "an offset"), each.argument(), each.operation()));
            } else if (each.is("poll") || each.is("final-poll")) {
                polls.put(each, entries(each));
            }
        }
        var polled = polls.values().stream().flatMap(List::stream).toList();
        var logs = new HashMap<String, NavigableMap<Long, Entry>>();
        Verdict violation =
                place(Stream.concat(acknowledged.stream(), polled.stream()).toList(), history, logs);
        violation = violation == null ? checkSenders(acknowledged) : violation;
        for (var poll : polls.entrySet()) {
            violation = violation == null ? checkPoll(poll.getKey(), poll.getValue(), logs) : violation;
        }
        violation = violation == null ? checkCommits(history, answered) : violation;
        violation = violation == null ? checkRemembered(answered) : violation;
        violation = violation == null ? checkUnseen(acknowledged, polled, polls) : violation;
        if (violation != null) {
            return violation;
        }
        long seen = polled.stream()
                .map(entry -> new Sent(entry.key(), entry.message()))
                .distinct()
                .count();
        return seen == 0
                ? new Verdict.Unknown("no poll returned a message")
                : new Verdict.Valid(acknowledged.size() + " messages were acknowledged and " + seen
                        + " polled; no poll skipped or reordered one"
                        + (answered.stream().anyMatch(KafkaChecker::listsAnOffset)
                                ? ""
                                : "; no committed offset was listed, so commits were not tested"));
    }

    private static boolean listsAnOffset(Answered each) {
        return each.is("list_committed_offsets")
                && each.argument() instanceof List<?> keys
                && keys.stream().anyMatch(key -> offset(each.answer(), key, 0) > 0);
    }

    private static List<Entry> entries(Answered poll) throws UnsuitableEventException {
        var entries = new ArrayList<Entry>();
        Map<?, ?> logs = poll.answer(Map.class, "a map from keys to lists");
        for (var log : logs.entrySet()) {
            for (Object item : log.getValue() instanceof List<?> items ? items : List.of(false)) {
                if (!(item instanceof List<?> pair && pair.size() == 2 && pair.getFirst() instanceof Long offset)) {
                    throw new Arguments(poll.operation()).wrongAnswer("lists of [offset, message]");
                }
                entries.add(new Entry(String.valueOf(log.getKey()), offset, pair.getLast(), poll.operation()));
            }
        }
        return entries;
    }

    /** Fills the logs. Each message must have been sent and have one offset, and each offset one message. */
    private static @Nullable Verdict place(
            List<Entry> entries, History history, Map<String, NavigableMap<Long, Entry>> logs) {
        Set<Sent> sent = history.operations().stream()
                .filter(send -> send.invocation().function().equals("send") && send.outcome() != EventType.FAIL)
                .map(send -> new Sent(
                        String.valueOf(send.invocation().key()),
                        send.invocation().value()))
                .collect(Collectors.toSet());
        var places = new HashMap<Sent, Entry>();
        for (Entry entry : entries) {
            var message = new Sent(entry.key(), entry.message());
            if (!sent.contains(message)) {
                return Violations.violation("unexpected", entry + " was not sent, or refused", entry.witness());
            }
            Entry there =
                    logs.computeIfAbsent(entry.key(), none -> new TreeMap<>()).putIfAbsent(entry.offset(), entry);
            if (there != null && !Objects.equals(there.message(), entry.message())) {
                return Violations.violation(
                        "inconsistent offsets",
                        "there is both " + there + " and " + entry,
                        there.witness(),
                        entry.witness());
            }
            Entry same = places.putIfAbsent(message, entry);
            if (same != null && same.offset() != entry.offset()) {
                return Violations.violation(
                        "duplicate", same + " is also at offset " + entry.offset(), same.witness(), entry.witness());
            }
        }
        return null;
    }

    private static @Nullable Verdict checkSenders(List<Entry> acknowledged) {
        var last = new HashMap<List<Object>, Entry>();
        for (Entry entry : acknowledged) {
            Entry before = last.put(List.of(entry.witness().invocation().process(), entry.key()), entry);
            if (before != null && before.offset() > entry.offset()) {
                String what = entry + " was sent after the one at offset " + before.offset() + ", by the same client";
                return Violations.violation("nonmonotonic send", what, before.witness(), entry.witness());
            }
        }
        return null;
    }

    private static @Nullable Verdict checkPoll(
            Answered poll, List<Entry> entries, Map<String, NavigableMap<Long, Entry>> logs) {
        var next = new HashMap<String, Long>();
        for (Entry entry : entries) {
            long from = next.getOrDefault(entry.key(), offset(poll.argument(), entry.key(), Long.MIN_VALUE));
            if (entry.offset() < from) {
                String what = "a poll returns " + entry + " where offset " + from + " or a later one is due";
                return Violations.violation("nonmonotonic poll", what, poll.operation());
            }
            var due = logs.getOrDefault(entry.key(), new TreeMap<>()).ceilingEntry(from);
            if (from != Long.MIN_VALUE && due != null && due.getKey() < entry.offset()) {
                return Violations.violation(
                        "skip", "a poll skips " + due.getValue(), due.getValue().witness(), poll.operation());
            }
            next.put(entry.key(), entry.offset() + 1);
        }
        return null;
    }

    private static @Nullable Verdict checkUnseen(
            List<Entry> acknowledged, List<Entry> polled, Map<Answered, List<Entry>> polls) {
        var unseen = new HashMap<String, NavigableMap<Long, Entry>>();
        acknowledged.forEach(entry ->
                unseen.computeIfAbsent(entry.key(), none -> new TreeMap<>()).put(entry.offset(), entry));
        polled.forEach(
                entry -> unseen.getOrDefault(entry.key(), new TreeMap<>()).remove(entry.offset()));
        int count = unseen.values().stream().mapToInt(Map::size).sum();
        for (Answered poll : List.copyOf(polls.keySet()).reversed()) {
            if (poll.is("final-poll")
                    && polls.getOrDefault(poll, List.of()).isEmpty()
                    && poll.argument() instanceof Map<?, ?> offsets) {
                for (Object key : offsets.keySet()) {
                    var lost = unseen.getOrDefault(key, new TreeMap<>()).ceilingEntry(offset(offsets, key, 0));
                    if (lost != null
                            && lost.getValue().witness().completedAt()
                                    < poll.operation().invokedAt()) {
                        String what =
                                lost.getValue() + " was acknowledged, but no poll returns it, not even at the end ("
                                        + count + " such messages)";
                        return Violations.violation(
                                UNSEEN, what, lost.getValue().witness(), poll.operation());
                    }
                }
            }
        }
        return null;
    }

    /** Offset 0 may also mean that nothing is committed. */
    private static @Nullable Verdict checkCommits(History history, List<Answered> answered)
            throws UnsuitableEventException {
        var highest = new HashMap<Object, Long>();
        for (Operation commit : history.operations()) {
            if (commit.invocation().function().equals("commit_offsets")
                    && commit.invocation().value() instanceof Map<?, ?> offsets) {
                offsets.keySet().forEach(key -> highest.merge(key, offset(offsets, key, 0), Math::max));
            }
        }
        for (Answered list : answered) {
            if (list.is("list_committed_offsets")) {
                Map<?, ?> offsets = list.answer(Map.class, "a map from keys to offsets");
                for (Object key : offsets.keySet()) {
                    if (offset(offsets, key, 0) > highest.getOrDefault(key, 0L)) {
                        String what = "offset " + offsets.get(key) + " of key " + Explanations.cut(String.valueOf(key))
                                + " was never committed";
                        return Violations.violation("uncommitted", what, list.operation());
                    }
                }
            }
        }
        return null;
    }

    /** A list may be stale. But if none ever shows an offset, not even to clients that have committed one, they are not kept. */
    private static @Nullable Verdict checkRemembered(List<Answered> answered) {
        if (answered.stream().anyMatch(KafkaChecker::listsAnOffset)) {
            return null;
        }
        var commits = new HashMap<List<Object>, Operation>();
        var empty = new ArrayList<Operation>();
        Operation forgotten = null;
        for (Answered each : answered) {
            int client = each.completion().process();
            if (each.is("commit_offsets") && each.argument() instanceof Map<?, ?> offsets) {
                offsets.keySet().stream()
                        .filter(key -> offset(offsets, key, 0) > 0)
                        .forEach(key -> commits.put(List.of(client, key), each.operation()));
            } else if (each.is("list_committed_offsets") && each.argument() instanceof List<?> keys) {
                for (Object key : keys) {
                    if (commits.containsKey(List.of(client, key))) {
                        forgotten = commits.get(List.of(client, key));
                        empty.add(each.operation());
                    }
                }
            }
        }
        return forgotten == null || empty.size() < STALE_LISTS
                ? null
                : Violations.violation(
                        "forgotten commit",
                        "no committed offset is ever listed, although clients asked for their own " + empty.size()
                                + " times",
                        forgotten,
                        empty.getLast());
    }

    private static long offset(@Nullable Object offsets, @Nullable Object key, long otherwise) {
        return offsets instanceof Map<?, ?> map && map.get(key) instanceof Long offset ? offset : otherwise;
    }
}
