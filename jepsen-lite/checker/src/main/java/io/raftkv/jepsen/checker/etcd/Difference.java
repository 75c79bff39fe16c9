package io.raftkv.jepsen.checker.etcd;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The first difference between an answer of etcd's API and the right one, as {@link
 * io.raftkv.jepsen.model.EtcdMessage} describes them.
 *
 * @param field that differs
 * @param key to which the field belongs; null if it belongs to the whole answer
 * @param text what the answer does, as a predicate such as {@code shows version 3 of a instead of 2}
 */
public record Difference(String field, @Nullable String key, String text) {

    private static final String KEY = "key";
    private static final String LEASE = "lease";

    /** Finds the first difference of two answers; null if they are equal. */
    public static @Nullable Difference between(Map<?, ?> answer, Map<?, ?> right) {
        if (answer.equals(right)) {
            return null;
        }
        Set<String> names = new TreeSet<>();
        answer.keySet().forEach(name -> names.add(String.valueOf(name)));
        right.keySet().forEach(name -> names.add(String.valueOf(name)));
        if (isPair(right) && !right.containsKey("value") && !answer.containsKey(LEASE)) {
            names.remove(LEASE); // since version 3.7, an etcd leaves it out if only keys are asked for
        }
        var inOrder = new ArrayList<>(names);
        // What was executed follows from the comparisons, and numbers such as the count follow from the keys.
        inOrder.sort(Comparator.comparing((String name) -> !name.equals("succeeded"))
                .thenComparing(name -> isNumber(name, answer, right)));
        for (String name : inOrder) {
            Difference difference = between(name, answer.get(name), right.get(name), right.get(KEY));
            if (difference != null) {
                return difference;
            }
        }
        return null;
    }

    private static boolean isNumber(String name, Map<?, ?> answer, Map<?, ?> right) {
        return answer.get(name) instanceof Long || right.get(name) instanceof Long;
    }

    private static @Nullable Difference between(
            String name, @Nullable Object shown, @Nullable Object expected, @Nullable Object owner) {
        if (Objects.equals(shown, expected)) {
            return null;
        }
        if (isOfPairs(shown) && isOfPairs(expected)) {
            return betweenPairs(name, pairs(shown), pairs(expected));
        }
        if (shown instanceof Map<?, ?> map && expected instanceof Map<?, ?> other) {
            return between(map, other);
        }
        if (shown instanceof List<?> some && expected instanceof List<?> others && some.size() == others.size()) {
            for (int i = 0; i < some.size(); i++) {
                Difference difference = between(name, some.get(i), others.get(i), owner);
                if (difference != null) {
                    return difference;
                }
            }
            return null;
        }
        String what = "shows " + name + " " + text(shown, expected) + (owner == null ? "" : " of " + owner)
                + " instead of " + text(expected, shown);
        return new Difference(name, owner == null ? null : String.valueOf(owner), what);
    }

    private static @Nullable Difference betweenPairs(String name, List<Map<?, ?>> shown, List<Map<?, ?>> expected) {
        List<String> keys = keys(shown);
        List<String> expectedKeys = keys(expected);
        for (String key : expectedKeys) {
            if (!keys.contains(key)) {
                return new Difference(name, key, "lacks " + key);
            }
        }
        for (String key : keys) {
            if (!expectedKeys.contains(key)) {
                return new Difference(name, key, "shows " + key);
            }
        }
        if (!keys.equals(expectedKeys)) {
            return new Difference("order", null, "shows the keys in the order " + keys + " instead of " + expectedKeys);
        }
        for (int i = 0; i < shown.size(); i++) {
            Difference inner = between(shown.get(i), expected.get(i));
            if (inner != null) {
                return inner;
            }
        }
        return null;
    }

    /** Whether a field holds keys with their values; one without any is left out. */
    private static boolean isOfPairs(@Nullable Object value) {
        return switch (value) {
            case null -> true;
            case List<?> list -> list.stream().allMatch(Difference::isPair);
            default -> isPair(value);
        };
    }

    private static boolean isPair(@Nullable Object value) {
        return value instanceof Map<?, ?> map && map.containsKey(KEY);
    }

    private static List<Map<?, ?>> pairs(@Nullable Object value) {
        var pairs = new ArrayList<Map<?, ?>>();
        for (Object one : value instanceof List<?> list ? list : value == null ? List.of() : List.of(value)) {
            if (one instanceof Map<?, ?> map) {
                pairs.add(map);
            }
        }
        return pairs;
    }

    private static List<String> keys(List<Map<?, ?>> pairs) {
        return pairs.stream().map(pair -> String.valueOf(pair.get(KEY))).toList();
    }

    /** A value as text. One that is left out is the default of the same type as the other value. */
    private static String text(@Nullable Object value, @Nullable Object other) {
        if (value != null) {
            return value.toString();
        }
        return switch (other) {
            case Long number -> "0";
            case Boolean flag -> "false";
            case null, default -> "nothing";
        };
    }
}
