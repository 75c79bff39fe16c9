package io.raftkv.jepsen.model;

import io.raftkv.jepsen.history.Operation;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A set for each key: {@code add} and {@code remove} of an element, and {@code read}, which answers a list of all
 * elements in any order.
 */
public final class SetModel implements Model<Set<Object>> {

    @Override
    public String name() {
        return "set";
    }

    @Override
    public Set<Object> initialState() {
        return Set.of();
    }

    @Override
    public Action<Set<Object>> action(Operation operation) throws UnsuitableEventException {
        var arguments = new Arguments(operation);
        return switch (arguments.function()) {
            case "add" -> new Add(arguments.argument());
            case "remove" -> new Remove(arguments.argument());
            case "read" -> {
                List<?> elements = arguments.isAnswered() ? arguments.answeredList() : List.of();
                Set<?> answer = new HashSet<>(elements);
                // An answer that lists an element twice fits no set.
                yield new Read<>(state -> state.size() == elements.size() && state.equals(answer));
            }
            default -> throw arguments.wrongFunction("add, remove, read");
        };
    }

    @Override
    public long bytesOf(Set<Object> state) {
        return 64 + 16L * state.size();
    }

    private record Add(Object element) implements Action<Set<Object>> {
        @Override
        public Set<Object> apply(Set<Object> state) {
            if (state.contains(element)) {
                return state;
            }
            var larger = new HashSet<>(state);
            larger.add(element);
            return larger;
        }
    }

    private record Remove(Object element) implements Action<Set<Object>> {
        @Override
        public Set<Object> apply(Set<Object> state) {
            if (!state.contains(element)) {
                return state;
            }
            var smaller = new HashSet<>(state);
            smaller.remove(element);
            return smaller;
        }
    }
}
