package io.raftkv.jepsen.checker;

import io.raftkv.jepsen.checker.explain.Explanations;
import io.raftkv.jepsen.history.Operation;
import io.raftkv.jepsen.model.Accounts;
import io.raftkv.jepsen.model.EtcdMessage;
import io.raftkv.jepsen.model.EtcdStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The users and roles that a store can have had at each time of a history: the states of all linearizations of the
 * requests to the Auth service.
 *
 * <p>A change without an answer may take effect at any later time. The possibilities stay few all the same, because no
 * state can have a higher auth revision than a later {@code AuthStatus} reports.
 */
final class PossibleAccounts {

    /** With more possibilities at one time, the rest of the history is not judged. */
    private static final int MOST = 2_000;

    /**
     * A request that has changed or read the accounts, or may have changed them.
     *
     * @param answer null if it is unknown
     */
    record Step(
            Operation operation,
            EtcdMessage request,
            @Nullable Map<?, ?> answer) {

        String function() {
            return operation.invocation().function();
        }

        boolean changesNothing() {
            return answer != null && (Accounts.READS.contains(function()) || answer.containsKey(EtcdStore.REFUSED));
        }
    }

    /** Accounts, of which there is only one object for equal ones, with the results of the steps that were tried. */
    private static final class State {
        private final Accounts accounts;
        private final Map<Integer, Move> moves = new HashMap<>();

        State(Accounts accounts) {
            this.accounts = accounts;
        }
    }

    private record Move(State next, boolean fitsAnswer) {}

    /** A state, and which of the open steps have led to it. */
    private record Possibility(State state, BitSet taken) {}

    /** A possibility at one time. It is confirmed if a linearization of the whole history passes through it. */
    private static final class Node {
        private final List<Node> origins = new ArrayList<>(1);
        private boolean isConfirmed;
    }

    private final List<Step> steps;
    private final Map<Accounts, State> states = new HashMap<>();
    private final Set<Integer> open = new LinkedHashSet<>();

    /** The possibilities from each event on. */
    private final NavigableMap<Long, Map<Possibility, Node>> stages = new TreeMap<>();

    private long end = Long.MAX_VALUE;
    private Verdict.@Nullable Invalid violation;

    /** Follows the steps, which are in the order of their invocations. */
    PossibleAccounts(List<Step> steps) {
        this.steps = steps;
        var events = new TreeMap<Long, Integer>();
        var bounds = new TreeMap<>(Map.of(Long.MAX_VALUE, Long.MAX_VALUE));
        for (int i = steps.size() - 1; i >= 0; i--) {
            Step step = steps.get(i);
            events.put(step.operation.invokedAt(), i);
            if (step.answer != null) {
                events.put(step.operation.completedAt(), i);
                if (step.answer.get("authRevision") instanceof Long revision) {
                    bounds.put(step.operation.invokedAt(), revision);
                }
            }
        }
        stages.put(-1L, Map.of(new Possibility(stateOf(Accounts.NONE), new BitSet()), new Node()));
        for (var event : events.entrySet()) {
            if (!advance(
                    event.getKey(),
                    event.getValue(),
                    bounds.higherEntry(event.getKey()).getValue())) {
                end = event.getKey();
                break;
            }
        }
        confirm();
    }

    /** Why the steps have no linearization; null if they have one. */
    Verdict.@Nullable Invalid violation() {
        return violation;
    }

    /** The event from which on nothing is known. */
    long end() {
        return end;
    }

    /** The accounts that the store can have had between two events. */
    List<Accounts> between(long from, long to) {
        return stages
                .subMap(Objects.requireNonNull(stages.floorKey(from)), true, Math.max(from, to), true)
                .values()
                .stream()
                .flatMap(stage -> stage.entrySet().stream())
                .filter(entry -> entry.getValue().isConfirmed)
                .map(entry -> entry.getKey().state)
                .distinct()
                .map(state -> state.accounts)
                .toList();
    }

    /** Passes the invocation or the completion of a step. Returns whether the next event can follow. */
    private boolean advance(long event, int index, long highestRevision) {
        Step step = steps.get(index);
        boolean isInvocation = open.add(index);
        if (!isInvocation) {
            open.remove(index);
        }
        var before = stages.lastEntry().getValue();
        var stage = new LinkedHashMap<Possibility, Node>();
        var unexplored = new ArrayDeque<Possibility>();
        before.forEach((possibility, node) -> {
            if (isInvocation || possibility.taken.get(index)) {
                var taken = (BitSet) possibility.taken.clone();
                taken.clear(index);
                add(possibility.state, taken, node, stage, unexplored);
            }
        });
        if (stage.isEmpty()) {
            violation = explain(step, before.keySet());
            return false;
        }
        while (!unexplored.isEmpty() && stage.size() <= MOST) {
            Possibility from = unexplored.remove();
            for (int next : open) {
                Move move = move(from.state, next);
                // Only changes without an answer are held to the bound, so a wrong bound is blamed on its AuthStatus.
                boolean isWorthTrying = steps.get(next).answer != null
                        || (!move.next.equals(from.state) && move.next.accounts.revision() <= highestRevision);
                if (!from.taken.get(next) && move.fitsAnswer && isWorthTrying) {
                    var taken = (BitSet) from.taken.clone();
                    taken.set(next);
                    add(move.next, taken, Objects.requireNonNull(stage.get(from)), stage, unexplored);
                }
            }
        }
        if (unexplored.isEmpty()) {
            stages.put(event, stage);
        }
        return unexplored.isEmpty();
    }

    /** Steps that change nothing are taken as soon as they fit, because waiting has no advantage. */
    private void add(
            State state, BitSet taken, Node origin, Map<Possibility, Node> stage, ArrayDeque<Possibility> unexplored) {
        for (int index : open) {
            if (steps.get(index).changesNothing() && move(state, index).fitsAnswer) {
                taken.set(index);
            }
        }
        stage.computeIfAbsent(new Possibility(state, taken), possibility -> {
                    unexplored.add(possibility);
                    return new Node();
                })
                .origins
                .add(origin);
    }

    private Move move(State from, int index) {
        return from.moves.computeIfAbsent(index, absent -> {
            Step step = steps.get(index);
            var result = from.accounts.execute(step.function(), step.request);
            return new Move(stateOf(result.accounts()), step.answer == null || step.answer.equals(result.answer()));
        });
    }

    private State stateOf(Accounts accounts) {
        return states.computeIfAbsent(accounts, State::new);
    }

    private void confirm() {
        var unconfirmed = new ArrayDeque<>(stages.lastEntry().getValue().values());
        while (!unconfirmed.isEmpty()) {
            Node node = unconfirmed.remove();
            if (!node.isConfirmed) {
                node.isConfirmed = true;
                unconfirmed.addAll(node.origins);
            }
        }
    }

    private static Verdict.Invalid explain(Step step, Set<Possibility> possibilities) {
        String answers = possibilities.stream()
                .map(possibility -> possibility.state.accounts.execute(step.function(), step.request))
                .map(result -> Explanations.cut(new TreeMap<>(result.answer()).toString()))
                .distinct()
                .limit(3)
                .collect(Collectors.joining(" or "));
        return Violations.violation(
                "accounts",
                "the answer to " + step.function() + " does not follow from the changes of users and roles, which give "
                        + answers,
                step.operation);
    }
}
