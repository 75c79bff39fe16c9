package io.raftkv.jepsen.report.internal;

import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.Operation;
import io.raftkv.jepsen.model.EtcdMessage;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Formats numbers and values for people. */
public final class ValueText {

    private ValueText() {}

    /** A duration with about three significant digits, in a suitable unit. */
    static String duration(long nanos) {
        if (nanos == 0) {
            return "0";
        } else if (nanos < 1_000) {
            return nanos + " ns";
        } else if (nanos < 1_000_000) {
            return number(nanos / 1e3) + " µs";
        } else if (nanos < 1_000_000_000) {
            return number(nanos / 1e6) + " ms";
        }
        return number(nanos / 1e9) + " s";
    }

    /** A number with up to three decimals, fewer if it is large, and without trailing zeros. */
    static String number(double number) {
        int decimals = number >= 100 ? 1 : number >= 10 ? 2 : 3;
        String text = String.format(Locale.ROOT, "%." + decimals + "f", number);
        return text.replaceAll("\\.?0+$", "");
    }

    static String percent(long part, long whole) {
        return whole == 0 ? "–" : String.format(Locale.ROOT, "%.1f %%", 100.0 * part / whole);
    }

    public static String count(long count, String one, String several) {
        return String.format(Locale.ROOT, "%,d", count) + " " + (count == 1 ? one : several);
    }

    /** The plain data of an event in a compact form. */
    static String value(@Nullable Object value) {
        return switch (value) {
            case null -> "null";
            case List<?> list -> list.stream().map(ValueText::value).collect(Collectors.joining(", ", "[", "]"));
            case Map<?, ?> map ->
                map.entrySet().stream()
                        .map(entry -> value(entry.getKey()) + ": " + value(entry.getValue()))
                        .collect(Collectors.joining(", ", "{", "}"));
            default -> EtcdMessage.legible(value.toString()); // no page can show control characters
        };
    }

    /** An event of the nemesis, such as {@code kill: restart S1}. */
    public static String fault(Event event) {
        Object what = event.value() instanceof Map<?, ?> step
                ? step.get(step.containsKey("effect") ? "effect" : "fault")
                : event.value();
        return event.function() + (what == null ? "" : ": " + what);
    }

    /** The argument and the result of a call: {@code write x 3}, {@code read x → 3}. */
    static String call(PlottedOperation call) {
        return call(call.operation());
    }

    /** The same for an operation. */
    public static String call(Operation operation) {
        Event invocation = operation.invocation();
        var text = new StringBuilder(invocation.function());
        if (invocation.key() != null) {
            text.append(' ').append(invocation.key());
        }
        if (invocation.value() != null) {
            text.append(' ').append(value(invocation.value()));
        }
        Event completion = operation.completion();
        if (completion != null
                && completion.value() != null
                && !completion.value().equals(invocation.value())) {
            text.append(" → ").append(value(completion.value()));
        }
        return text.toString();
    }

    public static String shortened(String text, int maxCharacters) {
        if (text.codePointCount(0, text.length()) <= maxCharacters) {
            return text;
        }
        return text.substring(0, text.offsetByCodePoints(0, maxCharacters - 1)) + "…";
    }
}
