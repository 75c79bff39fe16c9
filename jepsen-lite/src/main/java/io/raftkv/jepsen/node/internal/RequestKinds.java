package io.raftkv.jepsen.node.internal;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.history.Operation;
import io.raftkv.jepsen.recovery.RecoveryProbe;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Which kinds of requests have succeeded in a history. A server that refuses one kind keeps every rule about it, but is untested. */
public final class RequestKinds {

    static final String WRITING_TXN = "txn that only writes";

    /** So many requests of one type do not all fail by chance, if most of another type succeed. */
    private static final int ENOUGH_TRIES = 20;

    /** So many requests of {@code cas} do not all miss their value by chance. */
    private static final int ENOUGH_MISMATCHES = 80;

    /** Enough to expect a success of each type, even if only one server of several serves. */
    private static final int MANY_SUCCESSES = 200;

    private final Map<String, Outcomes> byKind = new TreeMap<>();

    /** Counts the kinds that occur in the history, and the required ones. */
    public RequestKinds(History history, List<String> required) {
        required.forEach(kind -> byKind.put(kind, new Outcomes()));
        for (Operation operation : history.operations()) {
            Event asked = operation.invocation();
            byKind.computeIfAbsent(of(asked.function(), asked.value()), none -> new Outcomes())
                    .add(operation.completion());
        }
    }

    /** The kind of a request: its function, or for a transaction whether it reads and writes. */
    static String of(String function, @Nullable Object value) {
        if (function.equals("txn") && value instanceof List<?> steps && NodeRequest.writes(function, steps)) {
            return steps.stream().allMatch(step -> NodeRequest.writes(function, List.of(step)))
                    ? WRITING_TXN
                    : "txn that reads and writes";
        }
        return function.replace("final-", "");
    }

    /** What the recovery needs to know. A kind may only have been unlucky, as in a short run. */
    public RecoveryProbe.Kinds summary() {
        return new RecoveryProbe.Kinds(
                kindsWith(outcomes -> outcomes.successes == 0 && !isRefused(outcomes)),
                kindsWith(outcomes -> outcomes.successes > 0),
                !kindsWith(this::isRefused).isEmpty());
    }

    private List<String> kindsWith(Predicate<Outcomes> property) {
        return byKind.entrySet().stream()
                .filter(kind -> property.test(kind.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private boolean isRefused(Outcomes outcomes) {
        return outcomes.lackSuccess() && byKind.values().stream().anyMatch(Outcomes::areMostlyServed);
    }

    /** Unknown unless each kind has succeeded. */
    public Verdict verdict() {
        String untested = byKind.entrySet().stream()
                .filter(kind -> kind.getValue().successes == 0)
                .map(kind -> "none of " + kind.getValue().all + " requests of the type " + kind.getKey()
                        + " succeeded, so that type was not tested")
                .collect(Collectors.joining("; "));
        return untested.isEmpty()
                ? new Verdict.Valid("every type of request succeeded")
                : new Verdict.Unknown(untested);
    }

    /** How the requests of one type have ended. */
    private static final class Outcomes {
        int all;
        int successes;

        /** Requests of {@code cas} that did not find their key or value, as most should not. */
        int mismatches;

        void add(@Nullable Event end) {
            all++;
            if (end != null && end.type() == EventType.OK) {
                successes++;
            } else if (end != null && end.function().equals("cas") && LinKvChecker.isRefusal(end)) {
                mismatches++;
            }
        }

        boolean areMostlyServed() {
            return successes + mismatches > Math.min(all / 2, MANY_SUCCESSES);
        }

        boolean lackSuccess() {
            return successes == 0
                    && all - mismatches >= ENOUGH_TRIES
                    && (mismatches == 0 || mismatches >= ENOUGH_MISMATCHES);
        }
    }
}
