package io.raftkv.jepsen.checker.txn;

import static java.util.Objects.requireNonNull;

import io.raftkv.jepsen.checker.txn.Dependency.Kind;
import io.raftkv.jepsen.checker.txn.TopologicalOrder.Edge;
import io.raftkv.jepsen.history.Operation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Searches for an order of each key's writes that leaves the dependency graph without a cycle. The problem is NP-complete
 * (Papadimitriou 1979), so the search is limited. It counts steps and not time: a history has one verdict on all machines.
 *
 * <p>It keeps one order of all transactions, at first that of their answers, which is nearly right for most stores. Only
 * where that order does not explain a read, it chooses which of two writes is the earlier, and adds the dependencies that
 * follow. If they close a cycle, it remembers the choices on that cycle as a nogood, and reverses the last of them.
 *
 * <p>Under snapshot isolation a transaction has two places in the order: it reads at its start, and writes at its commit.
 */
public final class VersionOrderSearch {

    private static final long MIN_STEPS = 50_000_000;
    private static final long STEPS_PER_TRANSACTION = 5_000;

    /** What remembering a choice or an edge counts as, so that the limit on steps is also one on memory. */
    private static final long STEPS_TO_REMEMBER = 30;

    /** The last write of a committed transaction to a key, and the other transactions that have read it. */
    public record Write(String key, int writer, Collection<Integer> readers) {}

    /** How a search ends. */
    public sealed interface Result {}

    /** An order explains all reads. */
    public record Found() implements Result {}

    /** Every order of the writes to these keys leads to one of these cycles. */
    public record Refuted(Set<String> keys, List<List<Dependency>> cycles) implements Result {

        /** The beginning of a sentence. */
        public String everyOrder() {
            return "every order of the writes to " + (keys.size() == 1 ? "key " : "keys ") + String.join(", ", keys);
        }
    }

    /** The search was not completed. */
    public record Undecided(String reason) implements Result {}

    /** That one write to a key precedes another; both by their numbers. */
    private record Choice(int earlier, int later) {
        Choice reversed() {
            return new Choice(later, earlier);
        }
    }

    /** What an edge stands for. That from a start to its commit has no dependency, and a known one has no choice. */
    private record Cause(
            @Nullable Dependency dependency, @Nullable Choice choice) {}

    /** Choices that cannot all hold, because of a cycle or of other nogoods. */
    private static final class Nogood {
        final Set<Choice> choices = new HashSet<>();
        final List<Edge<Cause>> cycle;
        final List<Nogood> premises;

        Nogood(List<Edge<Cause>> cycle, List<Nogood> premises) {
            this.cycle = cycle;
            this.premises = premises;
        }
    }

    /** A choice that holds, after so many others; the nogood that forces it, if any; and the edges that it has added. */
    private record Assumption(int depth, @Nullable Nogood reason, List<Edge<Cause>> edges) {}

    private final List<Operation> transactions;
    private final List<Write> writes;
    private final int nodesPerTransaction;
    private final TopologicalOrder<Cause> order;

    /** Keys are numbered in the order of their first writes. */
    private final List<List<Integer>> writesOfKey = new ArrayList<>();

    private final List<List<Integer>> keysOfTransaction = new ArrayList<>();

    /** The keys whose reads the order may not explain. */
    private final BitSet unchecked = new BitSet();

    private final LinkedHashMap<Choice, Assumption> assumptions = new LinkedHashMap<>();
    private final Map<Choice, List<Nogood>> learned = new HashMap<>();
    private long steps;

    /**
     * Prepares a search.
     *
     * @param known must have no forbidden cycle, and must put each write before its readers, and the readers of an unset
     *     key before its writes
     * @param writes those whose order is open
     * @param hasSnapshots whether cycles with two adjacent anti-dependencies are allowed
     */
    public VersionOrderSearch(
            List<Operation> transactions, DependencyGraph known, List<Write> writes, boolean hasSnapshots) {
        this.transactions = transactions;
        this.writes =
                writes.stream().sorted(Comparator.comparingInt(Write::writer)).toList();
        this.nodesPerTransaction = hasSnapshots ? 2 : 1;
        var edges = new ArrayList<Edge<Cause>>();
        for (int i = 0; i < transactions.size(); i++) {
            keysOfTransaction.add(new ArrayList<>());
            known.from(i).forEach(dependency -> edges.add(edge(dependency, null)));
            if (hasSnapshots) {
                edges.add(new Edge<>(start(i), commit(i), new Cause(null, null)));
            }
        }
        var keys = new HashMap<String, Integer>();
        for (int i = 0; i < this.writes.size(); i++) {
            Write write = this.writes.get(i);
            if (keys.putIfAbsent(write.key(), keys.size()) == null) {
                writesOfKey.add(new ArrayList<>());
            }
            int key = requireNonNull(keys.get(write.key()));
            writesOfKey.get(key).add(i);
            keysOfTransaction.get(write.writer()).add(key);
            write.readers().forEach(reader -> keysOfTransaction.get(reader).add(key));
        }
        unchecked.set(0, keys.size());
        int[] byAnswer = IntStream.range(0, transactions.size() * nodesPerTransaction)
                .boxed()
                .sorted(Comparator.comparingLong(
                        node -> transactions.get(node / nodesPerTransaction).completedAt()))
                .mapToInt(Integer::intValue)
                .toArray();
        order = new TopologicalOrder<>(
                edges,
                byAnswer,
                node -> keysOfTransaction.get(node / nodesPerTransaction).forEach(unchecked::set));
    }

    /** Searches with a limit that grows with the history. */
    public Result run() {
        return run(MIN_STEPS + STEPS_PER_TRANSACTION * transactions.size());
    }

    Result run(long maxSteps) {
        while (!unchecked.isEmpty()) {
            int key = unchecked.nextSetBit(0);
            unchecked.clear(key);
            List<Integer> sorted = writesOfKey.get(key);
            sorted.sort(Comparator.comparingInt(
                    write -> order.position(commit(writes.get(write).writer()))));
            for (int i = 0; i + 1 < sorted.size(); i++) {
                var present = new Choice(sorted.get(i), sorted.get(i + 1));
                if (fits(present) || fits(present.reversed())) {
                    continue;
                }
                String name = writes.get(present.earlier()).key();
                if (Thread.currentThread().isInterrupted()) {
                    return new Undecided("the search for an order of the writes was interrupted at key " + name);
                } else if (steps + order.steps() > maxSteps) {
                    return new Undecided("the reads leave too many orders of the writes open: after " + maxSteps
                            + " steps, the search had neither found one that fits key " + name
                            + " nor ruled out all. Fewer clients, or lists in place of registers, leave fewer");
                }
                unchecked.set(key);
                Nogood contradiction = choose(likelier(present));
                if (contradiction != null) {
                    return refutation(contradiction);
                }
            }
        }
        return new Found();
    }

    /** Whether the order has the earlier write and all its reads before the later write. */
    private boolean fits(Choice choice) {
        Write earlier = writes.get(choice.earlier());
        int later = writes.get(choice.later()).writer();
        steps += 1 + earlier.readers().size();
        for (int reader : earlier.readers()) {
            if (order.position(start(reader)) > order.position(commit(later))) {
                return false;
            }
        }
        return order.position(commit(earlier.writer())) < order.position(start(later));
    }

    /** Most stores keep close to real time even if they do not promise to, and more so with writes than with reads. */
    private Choice likelier(Choice present) {
        Write earlier = writes.get(present.earlier());
        int later = writes.get(present.later()).writer();
        boolean isOverwritten = earlier.readers().stream().anyMatch(reader -> endedBefore(later, reader));
        return isOverwritten && !endedBefore(earlier.writer(), later) ? present.reversed() : present;
    }

    private boolean endedBefore(int one, int other) {
        return transactions.get(one).completedAt() < transactions.get(other).invokedAt();
    }

    /** Makes a choice, and reverses choices until there is no cycle. Returns a nogood without choices if none can help. */
    private @Nullable Nogood choose(Choice choice) {
        Nogood conflict = assume(choice, null);
        while (conflict != null && !conflict.choices.isEmpty()) {
            Choice last = conflict.choices.stream()
                    .max(Comparator.comparingInt(
                            held -> requireNonNull(assumptions.get(held)).depth()))
                    .orElseThrow();
            steps += STEPS_TO_REMEMBER * (conflict.choices.size() + conflict.cycle.size());
            Nogood reason = retract(last).reason();
            if (reason == null) {
                for (Choice part : conflict.choices) {
                    learned.computeIfAbsent(part, none -> new ArrayList<>()).add(conflict);
                }
                conflict = assume(last.reversed(), conflict);
            } else {
                var resolvent = new Nogood(List.of(), List.of(reason, conflict));
                resolvent.premises.forEach(premise -> resolvent.choices.addAll(premise.choices));
                resolvent.choices.remove(last);
                resolvent.choices.remove(last.reversed());
                conflict = resolvent;
            }
        }
        return conflict;
    }

    /** Adds the dependencies of a choice. Returns a nogood that holds with it, if there is one. */
    private @Nullable Nogood assume(Choice choice, @Nullable Nogood reason) {
        var assumption = new Assumption(assumptions.size(), reason, new ArrayList<>());
        assumptions.put(choice, assumption);
        for (Nogood nogood : learned.getOrDefault(choice, List.of())) {
            steps += nogood.choices.size();
            if (assumptions.keySet().containsAll(nogood.choices)) {
                return nogood;
            }
        }
        for (Dependency dependency : dependencies(choice)) {
            steps += STEPS_TO_REMEMBER;
            Edge<Cause> edge = edge(dependency, choice);
            List<Edge<Cause>> cycle = order.add(edge);
            if (!cycle.isEmpty()) {
                var nogood = new Nogood(cycle, List.of());
                for (Edge<Cause> part : cycle) {
                    if (part.label().choice() != null) {
                        nogood.choices.add(part.label().choice());
                    }
                }
                return nogood;
            }
            assumption.edges().add(edge);
        }
        return null;
    }

    /** Takes back a choice and all later ones. */
    private Assumption retract(Choice choice) {
        while (true) {
            Map.Entry<Choice, Assumption> last = assumptions.pollLastEntry();
            last.getValue().edges().forEach(edge -> order.removeLastTo(edge.to()));
            if (last.getKey().equals(choice)) {
                return last.getValue();
            }
        }
    }

    private List<Dependency> dependencies(Choice choice) {
        Write earlier = writes.get(choice.earlier());
        int later = writes.get(choice.later()).writer();
        String key = earlier.key();
        var dependencies = new ArrayList<Dependency>();
        dependencies.add(new Dependency(
                earlier.writer(),
                later,
                Kind.WW,
                "the next one overwrites its value at key " + key + " in this order"));
        for (int reader : earlier.readers()) {
            if (reader != later) {
                String reason = "the next one overwrites what it read at key " + key + " in this order";
                dependencies.add(new Dependency(reader, later, Kind.RW, reason));
            }
        }
        return dependencies;
    }

    private Edge<Cause> edge(Dependency dependency, @Nullable Choice choice) {
        var cause = new Cause(dependency, choice);
        return dependency.kind() == Kind.RW
                ? new Edge<>(start(dependency.from()), commit(dependency.to()), cause)
                : new Edge<>(commit(dependency.from()), start(dependency.to()), cause);
    }

    private int start(int transaction) {
        return transaction * nodesPerTransaction;
    }

    private int commit(int transaction) {
        return start(transaction + 1) - 1;
    }

    private Refuted refutation(Nogood contradiction) {
        var keys = new TreeSet<String>();
        var cycles = new ArrayList<List<Dependency>>();
        var visited = new HashSet<Nogood>();
        var open = new ArrayDeque<>(List.of(contradiction));
        while (!open.isEmpty()) {
            Nogood nogood = open.remove();
            if (visited.add(nogood)) {
                open.addAll(nogood.premises);
                nogood.choices.forEach(
                        choice -> keys.add(writes.get(choice.earlier()).key()));
                var cycle = new ArrayList<Dependency>();
                for (Edge<Cause> edge : nogood.cycle) {
                    if (edge.label().dependency() != null) {
                        cycle.add(edge.label().dependency());
                    }
                }
                if (!cycle.isEmpty()) {
                    cycles.add(cycle);
                }
            }
        }
        return new Refuted(keys, cycles);
    }
}
