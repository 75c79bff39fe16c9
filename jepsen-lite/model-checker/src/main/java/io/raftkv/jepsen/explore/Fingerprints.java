package io.raftkv.jepsen.explore;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.RaftConfig;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Hashes objects by everything that they contain, private fields included. So the core needs no method for this, and no
 * part of a state can be forgotten. Each object gets one hash for each of the {@link Symmetry}.
 * <p>The fields of the JDK's classes cannot be read. Its values and containers count by their content; its other objects,
 * such as loggers, do not count.
 *
 * <p>Without leases all times count as equal, because a {@link ModelClock} then lets a timer run out at any moment.
 */
final class Fingerprints {

    /** Larger than any other number in the core. */
    private static final long EARLIEST_TIME = ModelClock.BEGINNING / 2;

    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            return fieldsOf(type);
        }
    };

    private final Symmetry symmetry;
    private final boolean countsTimes;
    private final Map<ByteBuffer, long[]> configurations = new HashMap<>();

    /** The objects whose fields are being hashed. A field may refer back to one of them. */
    private final List<Object> enclosing = new ArrayList<>();

    Fingerprints(Symmetry symmetry, boolean countsTimes) {
        this.symmetry = symmetry;
        this.countsTimes = countsTimes;
    }

    private static List<Field> fieldsOf(Class<?> type) {
        var fields = new ArrayList<Field>();
        for (Class<?> declaring = type; declaring != null; declaring = declaring.getSuperclass()) {
            for (Field field : declaring.getDeclaredFields()) {
                boolean isConstant = Modifier.isStatic(field.getModifiers())
                        || field.getType() == RaftConfig.class
                        || field.getType() == Effects.class // of the last step, not part of the state
                        || field.getType() == RandomGenerator.class;
                if (!isConstant && field.trySetAccessible()) {
                    fields.add(field);
                }
            }
        }
        return fields;
    }

    /** The hashes of an object, one for each renaming. */
    long[] of(Object value) {
        var hashes = new long[symmetry.count()];
        add(value, hashes);
        return hashes;
    }

    /** Spreads the bits of a number, so that sums of several results can serve as a hash. */
    static long mix(long number) {
        long mixed = (number ^ (number >>> 32)) * 0xd6e8feb86659fd93L;
        mixed = (mixed ^ (mixed >>> 32)) * 0xd6e8feb86659fd93L;
        return mixed ^ (mixed >>> 32);
    }

    private static void addConstant(long number, long[] hashes) {
        for (int renaming = 0; renaming < hashes.length; renaming++) {
            hashes[renaming] = mix(hashes[renaming] + number + 1);
        }
    }

    private void addNumber(long number, long[] hashes) {
        if (symmetry.isId(number)) {
            for (int renaming = 0; renaming < hashes.length; renaming++) {
                hashes[renaming] = mix(hashes[renaming] + symmetry.newId(renaming, number) + 1);
            }
        } else if (!countsTimes && number >= EARLIEST_TIME && number != Long.MAX_VALUE) {
            addConstant(0, hashes);
        } else {
            addConstant(number, hashes);
        }
    }

    private void add(@Nullable Object value, long[] hashes) {
        switch (value) {
            case null -> addConstant(-1, hashes);
            case Number number -> addNumber(number.longValue(), hashes);
            case LogEntry entry when entry.type() == EntryType.CONFIGURATION -> addConfiguration(entry, hashes);
            case Record fields -> addFields(fields, hashes);
            case Boolean bool -> addConstant(bool ? 1 : 0, hashes);
            case Enum<?> constant -> addConstant(constant.name().hashCode(), hashes);
            case String text -> text.chars().forEach(c -> addConstant(c, hashes));
            case ByteBuffer bytes -> {
                for (int at = bytes.position(); at < bytes.limit(); at++) {
                    addConstant(bytes.get(at), hashes);
                }
            }
            case Set<?> set -> addUnordered(set, hashes);
            case Map<?, ?> map -> addUnordered(map.entrySet(), hashes);
            case Map.Entry<?, ?> entry -> {
                add(entry.getKey(), hashes);
                add(entry.getValue(), hashes);
            }
            case Collection<?> members when isOfIds(members) -> addUnordered(members, hashes);
            case Collection<?> list -> {
                addConstant(list.size(), hashes);
                list.forEach(element -> add(element, hashes));
            }
            case Object[] array -> {
                for (int i = 0; i < array.length; i++) {
                    if (array[i] != null) {
                        addConstant(i, hashes);
                        add(array[i], hashes);
                    }
                }
            }
            case Optional<?> optional -> add(optional.orElse(null), hashes);
            case OptionalLong optional -> addNumber(optional.orElse(-1), hashes);
            case OptionalInt optional -> addNumber(optional.orElse(-1), hashes);
            case AtomicReference<?> reference -> add(reference.get(), hashes);
            case AtomicBoolean bool -> add(bool.get(), hashes);
            case Character letter -> addConstant(letter, hashes);
            case BitSet bits -> bits.stream().forEach(bit -> addNumber(bit, hashes));
            case Object array
            when array.getClass().isArray() -> {
                for (int i = 0; i < Array.getLength(array); i++) {
                    add(Array.get(array, i), hashes);
                }
            }
            default -> addFields(value, hashes);
        }
    }

    /** The payload contains ids, which must be renamed like all others. */
    private void addConfiguration(LogEntry entry, long[] hashes) {
        addNumber(entry.index(), hashes);
        addNumber(entry.term(), hashes);
        addNumber(entry.proposer(), hashes);
        addNumber(entry.proposal(), hashes);
        long[] members = configurations.computeIfAbsent(entry.payload(), payload -> of(Configuration.decode(payload)));
        for (int renaming = 0; renaming < hashes.length; renaming++) {
            hashes[renaming] = mix(hashes[renaming] + members[renaming]);
        }
    }

    /** Configurations list their members by id. This order means nothing after a renaming. */
    private boolean isOfIds(Collection<?> list) {
        for (Object element : list) {
            if (!(element instanceof Long id && symmetry.isId(id))) {
                return false;
            }
        }
        return !list.isEmpty();
    }

    private void addUnordered(Collection<?> elements, long[] hashes) {
        var sums = new long[hashes.length];
        for (Object element : elements) {
            var own = of(element);
            for (int renaming = 0; renaming < sums.length; renaming++) {
                sums[renaming] += own[renaming];
            }
        }
        for (int renaming = 0; renaming < sums.length; renaming++) {
            hashes[renaming] = mix(hashes[renaming] + sums[renaming]);
        }
    }

    @SuppressWarnings("ReferenceEquality") // a cycle leads back to the same object, whose equals may follow that cycle
    private void addFields(Object value, long[] hashes) {
        addConstant(value.getClass().getName().hashCode(), hashes);
        for (Object outer : enclosing) {
            if (outer == value) {
                return;
            }
        }
        enclosing.add(value);
        try {
            for (Field field : FIELDS.get(value.getClass())) {
                if (field.getType() == long.class) {
                    addNumber(field.getLong(value), hashes);
                } else {
                    add(field.get(value), hashes);
                }
            }
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException("a field was made accessible, but is not", impossible);
        }
        enclosing.removeLast();
    }
}
