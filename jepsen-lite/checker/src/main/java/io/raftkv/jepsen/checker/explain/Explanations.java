package io.raftkv.jepsen.checker.explain;

import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.Operation;
import io.raftkv.jepsen.model.EtcdMessage;
import io.raftkv.jepsen.model.Register;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Describes operations and violations in words. */
public final class Explanations {
    private static final int LONGEST = 200;

    /** Any operation of a transaction can be the one that matters. */
    private static final int LONGEST_TRANSACTION = 10_000;

    private Explanations() {}

    public static String of(
            long failingPrefix, Operation blocked, List<Operation> concurrent, List<String> possibleStates) {
        var text = new StringBuilder("not linearizable: the first ")
                .append(failingPrefix)
                .append(" events have no order\n  cannot be: ")
                .append(of(blocked));
        for (Operation operation : concurrent) {
            text.append("\n  concurrent: ").append(of(operation));
        }
        for (String state : possibleStates) {
            text.append("\n  possible state: ").append(cut(state));
        }
        return text.toString();
    }

    /** Describes who did what, and the answer. */
    public static String of(Operation operation) {
        Event invocation = operation.invocation();
        var text = new StringBuilder("process ")
                .append(invocation.process())
                .append(": ")
                .append(invocation.function());
        if (invocation.key() != null) {
            text.append(" of key ").append(invocation.key());
        }
        Event completion = operation.completion();
        Object answer = completion != null && completion.type() == EventType.OK ? completion.value() : null;
        if (invocation.value() != null) {
            text.append(' ').append(cut(operation, Register.print(executed(invocation.value(), answer))));
        }
        text.append(" (event ").append(operation.invokedAt()).append(") -> ");
        if (completion == null) {
            return text.append("never ended").toString();
        }
        text.append(completion.type().text());
        if (completion.type() == EventType.OK) {
            text.append(' ').append(answer == null ? "null" : cut(operation, Register.print(answer)));
            text.append(" (event ").append(operation.completedAt()).append(')');
        }
        return text.toString();
    }

    /** A request without the branch of a transaction that its answer shows was not executed. */
    private static Object executed(Object request, @Nullable Object answer) {
        if (request instanceof Map<?, ?> fields && answer instanceof Map<?, ?> told && told.containsKey("responses")) {
            var shorter = new LinkedHashMap<Object, Object>(fields);
            shorter.replace(Boolean.TRUE.equals(told.get("succeeded")) ? "failure" : "success", "(not executed)");
            return shorter;
        }
        return request;
    }

    /** The places in the history at which operations began, and at which they ended if that is known. */
    public static List<Integer> events(Collection<Operation> operations) {
        return operations.stream()
                .flatMapToLong(operation -> operation.completedAt() == Long.MAX_VALUE
                        ? LongStream.of(operation.invokedAt())
                        : LongStream.of(operation.invokedAt(), operation.completedAt()))
                .sorted()
                .distinct()
                .mapToObj(Math::toIntExact)
                .toList();
    }

    /** The beginning and the end of a long text. Long states mostly differ at the end. */
    public static String cut(String whole) {
        return cut(whole, LONGEST);
    }

    /** The same for the request or the answer of an operation. */
    public static String cut(Operation operation, String whole) {
        return cut(whole, operation.invocation().function().equalsIgnoreCase("txn") ? LONGEST_TRANSACTION : LONGEST);
    }

    private static String cut(String whole, int longest) {
        String text = EtcdMessage.legible(whole);
        return text.length() <= longest
                ? text
                : text.substring(0, longest / 2) + " ... " + text.substring(text.length() - longest / 2);
    }
}
