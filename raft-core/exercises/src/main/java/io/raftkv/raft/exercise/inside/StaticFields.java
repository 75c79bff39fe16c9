package io.raftkv.raft.exercise.inside;

import io.raftkv.common.Internal;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the static fields in which a student's core keeps state. Such a core behaves differently in the judge and in
 * separate processes, so its trials prove nothing. Like {@link TraceRecorder}, this class exists once for each examiner.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public final class StaticFields {

    private record Constant(String field, Object value, String content) {}

    private static final List<Constant> constants = new ArrayList<>();
    private static final Set<String> changed = new LinkedHashSet<>();

    private StaticFields() {}

    /** A static initializer has ended. The content of the field's object is watched from now on. */
    public static void initialized(String field, @Nullable Object value) {
        if (value != null && !(value instanceof Enum || value instanceof Enum[])) {
            constants.add(new Constant(field, value, contentOf(value)));
        }
    }

    /** A field is assigned outside of a static initializer. */
    public static void assigned(String field) {
        changed.add(field);
    }

    /** Notes the objects whose content has changed. */
    static void look() {
        for (Constant constant : List.copyOf(constants)) {
            if (!changed.contains(constant.field())
                    && !contentOf(constant.value()).equals(constant.content())) {
                changed.add(constant.field());
            }
        }
    }

    static List<String> changed() {
        return changed.stream()
                .map(
                        field -> field
                                + " must not change, because all servers in a JVM share it, and it survives their restarts. Keep state in the object of a role, or in Raft")
                .toList();
    }

    /** The text of an array or an object of the JDK, or of the fields of the core's own object. */
    private static String contentOf(Object value) {
        try {
            if (value.getClass().isArray() || value.getClass().getModule().isNamed()) {
                return Arrays.deepToString(new Object[] {value});
            }
            var parts = new ArrayList<@Nullable Object>();
            for (Field field : value.getClass().getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers())) {
                    field.setAccessible(true);
                    parts.add(field.get(value));
                }
            }
            return Arrays.deepToString(parts.toArray());
        } catch (IllegalAccessException | RuntimeException | StackOverflowError unreadable) {
            return "";
        }
    }
}
