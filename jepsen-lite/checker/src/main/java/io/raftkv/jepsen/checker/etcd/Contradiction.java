package io.raftkv.jepsen.checker.etcd;

import io.raftkv.jepsen.checker.explain.Explanations;
import io.raftkv.jepsen.history.Operation;
import io.raftkv.jepsen.model.EtcdMessage;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An answer that a store cannot have given.
 *
 * @param kind what is wrong
 * @param text says it in a sentence, with the answer as its subject
 * @param call that has the answer
 * @param right the answer that it must have; null if it must have none
 * @param because the request that proves it; null if there is none
 */
public record Contradiction(
        String kind,
        String text,
        EtcdCall call,
        @Nullable Map<String, Object> right,
        @Nullable EtcdCall because) {

    /** The first finding about any of the items; null if there is none. */
    public static <T, F> @Nullable F first(Iterable<T> items, Function<T, @Nullable F> check) {
        for (T item : items) {
            F found = check.apply(item);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    public String explanation() {
        var lines = new StringBuilder(EtcdMessage.legible(text))
                .append("\n  cannot be: ")
                .append(Explanations.of(call.operation()));
        if (right != null) {
            lines.append("\n  must be: ").append(Explanations.cut(call.operation(), right.toString()));
        }
        if (because != null) {
            lines.append("\n  because of: ").append(Explanations.of(because.operation()));
        }
        return lines.toString();
    }

    /** The operations that prove it. */
    public List<Operation> proof() {
        return because == null ? List.of(call.operation()) : List.of(call.operation(), because.operation());
    }
}
