package io.raftkv.jepsen.checker;

import io.raftkv.jepsen.checker.explain.Explanations;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.history.Operation;
import io.raftkv.jepsen.model.Arguments;
import io.raftkv.jepsen.model.UnsuitableEventException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks that each increment takes effect exactly once, although clients repeat it until it is acknowledged. The key
 * names the counter. The value of an {@code increment} is its number in the sequence of its client, so a repetition has
 * the same value.
 */
public final class SessionChecker implements Checker {

    private static final String TWICE = "executed twice";
    private static final String LOST = "lost increment";

    /** The increments of a counter. */
    private static final class Counter {
        /** The increments that were sent at least once without a certain failure. */
        private final Set<Object> begun = new HashSet<>();

        private final Set<Object> acknowledged = new HashSet<>();
    }

    @Override
    public String name() {
        return "session";
    }

    @Override
    public Verdict check(History history) throws UnsuitableEventException {
        Map<Object, Counter> counters = new HashMap<>();
        List<Arguments> reads = new ArrayList<>();
        int sent = 0;
        for (Operation operation : history.operations()) {
            var arguments = new Arguments(operation);
            switch (arguments.function()) {
                case "increment" -> {
                    sent++;
                    var counter =
                            counters.computeIfAbsent(operation.invocation().key(), absent -> new Counter());
                    if (operation.outcome() != EventType.FAIL) {
                        counter.begun.add(arguments.argument());
                    }
                    if (arguments.isAnswered()) {
                        counter.acknowledged.add(arguments.argument());
                    }
                }
                case "read" -> {
                    if (arguments.isAnswered()) {
                        reads.add(arguments);
                    }
                }
                default -> throw arguments.wrongFunction("increment, read");
            }
        }
        for (Arguments read : reads) {
            Verdict verdict = check(read, counters);
            if (verdict instanceof Verdict.Invalid) {
                return verdict;
            }
        }
        int begun = counters.values().stream()
                .mapToInt(counter -> counter.begun.size())
                .sum();
        if (reads.isEmpty() || begun == 0) {
            return new Verdict.Unknown(
                    reads.size() + " reads were answered, and " + begun + " increments were started");
        }
        return new Verdict.Valid(begun + " increments, sent " + sent + " times, took effect once each");
    }

    /** Checks a read, which must follow all increments. */
    private static Verdict check(Arguments read, Map<Object, Counter> counters) throws UnsuitableEventException {
        Map<?, ?> answer = read.answeredMap();
        for (Map.Entry<Object, Counter> entry : counters.entrySet()) {
            Object value = answer.containsKey(entry.getKey()) ? answer.get(entry.getKey()) : 0L;
            if (!(value instanceof Long found)) {
                throw read.wrongAnswer("a number for each counter");
            }
            int begun = entry.getValue().begun.size();
            int acknowledged = entry.getValue().acknowledged.size();
            if (found > begun || found < acknowledged) {
                return new Verdict.Invalid(
                        "counter " + entry.getKey() + " is " + found + " after " + begun + " increments, of which "
                                + acknowledged + " were acknowledged, so "
                                + (found > begun ? "a write was applied twice: " : "a write was lost: ")
                                + Explanations.of(read.operation()),
                        Set.of(found > begun ? TWICE : LOST),
                        Explanations.events(List.of(read.operation())));
            }
        }
        return new Verdict.Valid("");
    }
}
