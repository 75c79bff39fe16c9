package io.raftkv.jepsen.model;

import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.Operation;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads the argument and the answer of an operation as the types that a workload expects.
 *
 * @param operation that took effect or may have taken effect
 */
public record Arguments(Operation operation) {

    /** The function, such as {@code read}. */
    public String function() {
        return operation.invocation().function();
    }

    /** The argument; may be null. */
    public @Nullable Object asked() {
        return operation.invocation().value();
    }

    /** Whether the answer is known. */
    public boolean isAnswered() {
        return operation.outcome() == EventType.OK;
    }

    /** The answer; null also if it is unknown. */
    public @Nullable Object answer() {
        Event completion = operation.completion();
        return completion == null || !isAnswered() ? null : completion.value();
    }

    /** The argument, which must not be null. */
    public Object argument() throws UnsuitableEventException {
        Object asked = asked();
        if (asked == null) {
            throw wrongArgument("a value");
        }
        return asked;
    }

    /** The argument, which must be a string. */
    public String text() throws UnsuitableEventException {
        if (asked() instanceof String text) {
            return text;
        }
        throw wrongArgument("a text");
    }

    /** The argument, which must be a list of this size. */
    public List<?> list(int size) throws UnsuitableEventException {
        if (asked() instanceof List<?> list && list.size() == size) {
            return list;
        }
        throw wrongArgument("a list of " + size);
    }

    /** The argument, which must be a map. */
    public Map<?, ?> map() throws UnsuitableEventException {
        if (asked() instanceof Map<?, ?> map) {
            return map;
        }
        throw wrongArgument("a map");
    }

    /** The answer, which must be a list. */
    public List<?> answeredList() throws UnsuitableEventException {
        if (answer() instanceof List<?> list) {
            return list;
        }
        throw wrongAnswer("a list");
    }

    /** The answer, which must be a map. */
    public Map<?, ?> answeredMap() throws UnsuitableEventException {
        if (answer() instanceof Map<?, ?> map) {
            return map;
        }
        throw wrongAnswer("a map");
    }

    /** Creates the error for a function that is not among the known ones. */
    public UnsuitableEventException wrongFunction(String known) {
        return new UnsuitableEventException(
                operation.invokedAt(), "expected one of the functions " + known + ", but found " + function());
    }

    /** Creates the error for an unexpected argument. */
    public UnsuitableEventException wrongArgument(String expected) {
        return new UnsuitableEventException(
                operation.invokedAt(), "expected " + expected + " for " + function() + ", but found " + asked());
    }

    /** Creates the error for an unexpected answer. */
    public UnsuitableEventException wrongAnswer(String expected) {
        return new UnsuitableEventException(
                isAnswered() ? operation.completedAt() : operation.invokedAt(),
                "expected " + expected + " as answer to " + function() + ", but found "
                        + Objects.requireNonNullElse(answer(), "nil"));
    }
}
