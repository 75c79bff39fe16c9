package io.raftkv.jepsen.checker;

import io.raftkv.jepsen.checker.explain.Explanations;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.Operation;
import io.raftkv.jepsen.model.Arguments;
import io.raftkv.jepsen.model.UnsuitableEventException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One set to which each element is added once. It is linearizable exactly if
 *
 * <ul>
 *   <li>each read shows only elements whose addition had begun and did not fail, each of them once,
 *   <li>no read lacks an element that was certainly there: its addition had been acknowledged, or another read had
 *       shown it, before the read began or before an addition began that the read does show,
 *   <li>of any two reads one shows all elements of the other.
 * </ul>
 *
 * <p>The reads in the order of their sizes, each after the additions that it shows, are then the order asked for.
 */
final class GrowingSet {
    private static final int MAX_TOLD = 10;

    /**
     * A read that was answered.
     *
     * @param elements those it shows, without repetitions
     * @param repetitions how many elements it shows once more
     */
    private record Read(Operation operation, Set<Object> elements, int repetitions) {}

    private final List<Operation> operations;
    private final Map<Object, Operation> additions = new LinkedHashMap<>();
    private final List<Read> reads = new ArrayList<>();

    /** For each element the event at which it was first known to be in the set. */
    private final Map<Object, Long> known = new HashMap<>();

    GrowingSet(List<Operation> operations) throws UnsuitableEventException {
        this.operations = operations;
        for (Operation operation : operations) {
            var arguments = new Arguments(operation);
            if (arguments.function().equals("add")) {
                additions.put(arguments.argument(), operation);
                if (operation.outcome() == EventType.OK) {
                    known.merge(arguments.argument(), operation.completedAt(), Math::min);
                }
            } else if (arguments.isAnswered()) {
                List<?> answer = arguments.answeredList();
                var elements = new LinkedHashSet<Object>(answer);
                elements.forEach(element -> known.merge(element, operation.completedAt(), Math::min));
                reads.add(new Read(operation, elements, answer.size() - elements.size()));
            }
        }
    }

    int additions() {
        return additions.size();
    }

    int acknowledged() {
        return Math.toIntExact(additions.values().stream()
                .filter(addition -> addition.outcome() == EventType.OK)
                .count());
    }

    /** How many reads were answered. */
    int reads() {
        return reads.size();
    }

    /**
     * A read that fits into no order.
     *
     * @param read the read; if two reads contradict each other, the one that ended last
     * @param verdict the explanation
     */
    record Violation(Operation read, Verdict.Invalid verdict) {}

    /** Whether the operations on a set are of this kind. */
    static boolean isOne(List<Operation> operations) throws UnsuitableEventException {
        var added = new HashSet<Object>();
        for (Operation operation : operations) {
            var arguments = new Arguments(operation);
            boolean isAddition = arguments.function().equals("add");
            if (isAddition
                    ? !added.add(arguments.argument())
                    : !arguments.function().equals("read")) {
                return false;
            }
        }
        return true;
    }

    /** The same verdict as that of a {@link LinearizationSearch}. */
    Linearizability judge() {
        Violation violation = violation();
        if (violation == null) {
            return new Linearizability.Linearizable();
        }
        Operation blocked = violation.read;
        List<Operation> concurrent = operations.stream()
                .filter(operation -> operation.outcome() != EventType.FAIL
                        && operation.invokedAt() < blocked.completedAt()
                        && operation.completedAt() > blocked.completedAt())
                .toList();
        var certain = new TreeSet<String>();
        known.forEach((element, since) -> {
            if (since < blocked.completedAt()) {
                certain.add(String.valueOf(element));
            }
        });
        return new Linearizability.NotLinearizable(
                blocked.completedAt() + 1, blocked, concurrent, List.of("at least " + certain));
    }

    /** The first violation; null if the set is linearizable. */
    @Nullable
    Violation violation() {
        for (Read read : reads) {
            Verdict.Invalid verdict = violation(read);
            if (verdict != null) {
                return new Violation(read.operation, verdict);
            }
        }
        var bySize = new ArrayList<>(reads);
        bySize.sort(Comparator.comparingInt(read -> read.elements.size()));
        for (int i = 1; i < bySize.size(); i++) {
            Read smaller = bySize.get(i - 1);
            Read larger = bySize.get(i);
            if (!larger.elements.containsAll(smaller.elements)) {
                var verdict = Violations.violation(
                        "no order",
                        "two reads have no order, because each shows an element that the other lacks",
                        smaller.operation,
                        larger.operation);
                boolean isSmallerLast = smaller.operation.completedAt() > larger.operation.completedAt();
                return new Violation(isSmallerLast ? smaller.operation : larger.operation, verdict);
            }
        }
        return null;
    }

    private Verdict.@Nullable Invalid violation(Read read) {
        long since = read.operation.invokedAt();
        var unexpected = new ArrayList<Object>();
        for (Object element : read.elements) {
            Operation addition = additions.get(element);
            if (addition == null
                    || addition.outcome() == EventType.FAIL
                    || addition.invokedAt() > read.operation.completedAt()) {
                unexpected.add(element);
            } else {
                since = Math.max(since, addition.invokedAt());
            }
        }
        var lost = new ArrayList<Object>();
        for (Map.Entry<Object, Long> there : known.entrySet()) {
            if (there.getValue() < since && !read.elements.contains(there.getKey())) {
                lost.add(there.getKey());
            }
        }
        var found = new TreeMap<String, String>();
        if (!lost.isEmpty()) {
            found.put("lost", "lost " + told(lost));
        }
        if (!unexpected.isEmpty()) {
            found.put("never added", "never added, or failed to be " + told(unexpected));
        }
        if (read.repetitions > 0) {
            found.put("twice", "twice: " + read.repetitions);
        }
        return found.isEmpty()
                ? null
                : new Verdict.Invalid(
                        String.join("\n  ", found.values()) + "\n  " + Explanations.of(read.operation),
                        found.keySet(),
                        Explanations.events(shownBy(read, lost, unexpected)));
    }

    /** The read and the additions of the first elements that are wrong in it. */
    private List<Operation> shownBy(Read read, List<Object> lost, List<Object> unexpected) {
        var shown = new ArrayList<Operation>();
        shown.add(read.operation);
        for (List<Object> elements : List.of(lost, unexpected)) {
            elements.stream()
                    .limit(MAX_TOLD)
                    .map(additions::get)
                    .filter(Objects::nonNull)
                    .forEach(shown::add);
        }
        return shown;
    }

    private static String told(List<Object> elements) {
        List<Object> first = elements.subList(0, Math.min(MAX_TOLD, elements.size()));
        return elements.size() + (elements.isEmpty() ? "" : ": " + first + (elements.size() > MAX_TOLD ? " ..." : ""));
    }
}
