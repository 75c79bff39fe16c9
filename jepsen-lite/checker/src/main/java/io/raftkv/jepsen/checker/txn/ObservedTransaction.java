package io.raftkv.jepsen.checker.txn;

import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.Operation;
import io.raftkv.jepsen.model.Arguments;
import io.raftkv.jepsen.model.UnsuitableEventException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A transaction on lists or on registers. A register is read as a list with at most one value, and written as if appended to. */
public record ObservedTransaction(Operation operation, List<Step> steps) {

    /** An append or a read of one key. */
    public sealed interface Step {
        String key();
    }

    public record Append(String key, Object value) implements Step {}

    /** A read that was answered. */
    public record Read(String key, List<?> values) implements Step {}

    public static ObservedTransaction of(Operation operation, boolean isOfRegisters) throws UnsuitableEventException {
        var arguments = new Arguments(operation);
        if (!arguments.function().equals("txn")) {
            throw arguments.wrongFunction("txn");
        }
        boolean isAnswered = arguments.isAnswered();
        if (!((isAnswered ? arguments.answer() : arguments.asked()) instanceof List<?> items)) {
            throw isAnswered ? arguments.wrongAnswer("a list of steps") : arguments.wrongArgument("a list of steps");
        }
        var steps = new ArrayList<Step>();
        for (Object item : items) {
            Step step = step(item, isAnswered, isOfRegisters);
            if (step != null) {
                steps.add(step);
            } else if (isAnswered || !isRead(item)) {
                String expected = isOfRegisters
                        ? "steps such as [\"w\", key, value] and [\"r\", key, value]"
                        : "steps such as [\"append\", key, value] and [\"r\", key, [values]]";
                throw isAnswered ? arguments.wrongAnswer(expected) : arguments.wrongArgument(expected);
            }
        }
        return new ObservedTransaction(operation, steps);
    }

    public boolean isFailed() {
        return operation.outcome() == EventType.FAIL;
    }

    /** Whether its client knows that it took effect; a read in it has an answer. */
    public boolean isAcknowledged() {
        return operation.outcome() == EventType.OK;
    }

    /** Whether it has a read that was answered. */
    public boolean hasRead() {
        return steps.stream().anyMatch(Read.class::isInstance);
    }

    /** The values that this transaction appends to a key, in order. */
    public List<Object> appendsTo(String key) {
        var values = new ArrayList<Object>();
        for (Step step : steps) {
            if (step instanceof Append append && append.key.equals(key)) {
                values.add(append.value);
            }
        }
        return values;
    }

    private static @Nullable Step step(@Nullable Object item, boolean isAnswered, boolean isOfRegisters) {
        if (!(item instanceof List<?> parts) || parts.size() != 3 || parts.get(1) == null) {
            return null;
        }
        String key = String.valueOf(parts.get(1));
        Object last = parts.getLast();
        if ((isOfRegisters ? "w" : "append").equals(parts.getFirst()) && last != null) {
            return new Append(key, last);
        }
        if (isRead(item) && isAnswered) {
            if (isOfRegisters && last != null) {
                return new Read(key, List.of(last));
            }
            return last == null
                    ? new Read(key, List.of())
                    : last instanceof List<?> values ? new Read(key, values) : null;
        }
        return null;
    }

    private static boolean isRead(@Nullable Object item) {
        return item instanceof List<?> parts && parts.size() == 3 && "r".equals(parts.getFirst());
    }
}
