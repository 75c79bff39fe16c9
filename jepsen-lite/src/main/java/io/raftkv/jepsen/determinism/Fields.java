package io.raftkv.jepsen.determinism;

import java.io.ByteArrayOutputStream;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Describes an object by the contents of its fields, so that two states can be compared, and a difference has a name.
 * Static and transient fields do not count, and neither do locks, loggers and other objects without a value.
 */
final class Fields {
    /** Whether the order counts in a collection that promises none, such as a {@code HashMap}. */
    enum Order {
        IGNORED,
        AS_ITERATED
    }

    /** The fields do not tell whether two states are equal. */
    static final class IncomparableException extends RuntimeException {
        private static final long serialVersionUID = 1;

        IncomparableException(String reason) {
            super(reason);
        }
    }

    /** Stands for an object of Java whose value cannot be read. */
    static final String HIDDEN = "(hidden)";

    private static final int MAX_PARTS = 1_000_000;
    private static final int MAX_DEPTH = 200;
    private static final String NO_VALUE = "?";

    /** Packages whose objects belong to the surroundings of a state. */
    private static final List<String> SURROUNDINGS = List.of(
            "org.slf4j.",
            "ch.qos.logback.",
            "org.apache.logging.",
            "io.micrometer.",
            "io.raftkv.raft.storage.",
            "io.raftkv.raft.internal.storage.",
            "io.raftkv.raft.sim.");

    private final Order order;
    private final Set<Object> enclosing = Collections.newSetFromMap(new IdentityHashMap<>());
    private int parts;

    private Fields(Order order) {
        this.order = order;
    }

    /** The text of each field, by its path, such as {@code account.balance}. */
    static SortedMap<String, String> of(Object state, Order order) {
        var texts = new TreeMap<String, String>();
        new Fields(order).collect("", state, texts);
        if (state instanceof Map || state instanceof Collection) {
            texts.put("this", new Fields(order).text(state));
        }
        return texts;
    }

    /** A text that is equal for equal values. */
    static String textOf(@Nullable Object value) {
        return new Fields(Order.IGNORED).text(value);
    }

    /** The paths at which two descriptions differ. */
    static SortedSet<String> differing(Map<String, String> one, Map<String, String> other) {
        var paths = new TreeSet<>(one.keySet());
        paths.addAll(other.keySet());
        paths.removeIf(path -> Objects.equals(one.get(path), other.get(path)));
        return paths;
    }

    static String hex(ByteBuffer bytes) {
        byte[] copy = new byte[bytes.remaining()];
        bytes.duplicate().get(copy);
        return "0x" + HexFormat.of().formatHex(copy);
    }

    private void collect(String path, Object owner, Map<String, String> texts) {
        enter(owner);
        for (Class<?> type = owner.getClass(); type != null && !isOfJava(type); type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                boolean counts =
                        !field.isSynthetic() && (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0;
                if (counts && field.trySetAccessible()) {
                    Object value = valueOf(field, owner);
                    if (value != null && hasOwnFields(value) && !enclosing.contains(value)) {
                        collect(path + field.getName() + ".", value, texts);
                    } else {
                        texts.put(path + field.getName(), text(value));
                    }
                }
            }
        }
        enclosing.remove(owner);
    }

    private static @Nullable Object valueOf(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(field + " was made accessible, and is not", e);
        }
    }

    private static boolean hasOwnFields(Object value) {
        Class<?> type = value.getClass();
        return !(value instanceof Collection || value instanceof Map || value instanceof Enum || type.isArray())
                && !isOfJava(type)
                && !type.isHidden()
                && SURROUNDINGS.stream().noneMatch(type.getName()::startsWith);
    }

    /** Whether a class belongs to Java itself, whose fields are closed. */
    static boolean isOfJava(Class<?> type) {
        return type.getClassLoader() == null || type.getClassLoader().equals(ClassLoader.getPlatformClassLoader());
    }

    private void enter(Object value) {
        if (++parts > MAX_PARTS || enclosing.size() >= MAX_DEPTH) {
            throw new IncomparableException("the state has too many objects to compare its fields");
        }
        enclosing.add(value);
    }

    private String text(@Nullable Object value) {
        if (value == null || enclosing.contains(value)) {
            return value == null ? "null" : "(cycle)";
        }
        if (hasOwnFields(value)) {
            var texts = new TreeMap<String, String>();
            collect("", value, texts);
            return value.getClass().getSimpleName() + texts;
        }
        enter(value);
        String text = textOfJava(value);
        enclosing.remove(value);
        return text;
    }

    private String textOfJava(Object value) {
        return switch (value) {
            case ByteBuffer bytes -> hex(bytes);
            case byte[] bytes -> hex(ByteBuffer.wrap(bytes));
            case CharSequence characters -> "\"" + characters + "\"";
            case Number number -> number.toString();
            case Enum<?> constant -> constant.name();
            case AtomicBoolean flag -> flag.toString();
            case AtomicReference<?> reference -> text(reference.get());
            case AtomicLongArray numbers -> numbers.toString();
            case AtomicIntegerArray numbers -> numbers.toString();
            case ByteArrayOutputStream bytes -> hex(ByteBuffer.wrap(bytes.toByteArray()));
            case Optional<?> optional -> text(optional.orElse(null));
            case Map.Entry<?, ?> entry -> text(entry.getKey()) + "=" + text(entry.getValue());
            case Map<?, ?> map -> list(map.entrySet(), map instanceof SequencedMap);
            case Collection<?> items -> list(items, hasOrder(items));
            case Object array
            when array.getClass().isArray() ->
                list(
                        IntStream.range(0, Array.getLength(array))
                                .mapToObj(i -> Array.get(array, i))
                                .toList(),
                        true);
            default ->
                !isOfJava(value.getClass()) || isLock(value) ? NO_VALUE : hasEquals(value) ? value.toString() : HIDDEN;
        };
    }

    private static boolean isLock(Object value) {
        return value.getClass().equals(Object.class)
                || value.getClass().getName().startsWith("java.util.concurrent.locks.");
    }

    private static boolean hasOrder(Collection<?> items) {
        return items instanceof SequencedCollection
                || (items instanceof Queue
                        && !(items instanceof PriorityQueue || items instanceof PriorityBlockingQueue));
    }

    private String list(Collection<?> items, boolean hasOrder) {
        var texts = new ArrayList<String>();
        for (Object item : items) {
            texts.add(text(item));
        }
        if (!hasOrder && order == Order.IGNORED) {
            Collections.sort(texts);
        }
        return texts.toString();
    }

    private static boolean hasEquals(Object value) {
        try {
            return !value.getClass()
                    .getMethod("equals", Object.class)
                    .getDeclaringClass()
                    .equals(Object.class);
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException("every class has equals", e);
        }
    }
}
