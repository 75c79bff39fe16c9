package io.raftkv.server.store;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** A consistent state of an {@link OrderedStore}, for use by one thread at a time. */
public interface ReadView extends AutoCloseable {

    /** The value of a key, or null if the key does not exist. */
    byte @Nullable [] get(Space space, byte[] key);

    /** A new cursor, which must seek before it is read, and costs almost nothing until then. Close it before this view. */
    Cursor cursor(Space space);

    /** Like {@link #cursor}, for one pass over much of a space. It may read ahead, and leaves caches to other readers. */
    default Cursor scan(Space space) {
        return cursor(space);
    }

    /** Decodes the key and the value of each record in {@link Space#META} that has this prefix, in order. */
    default <T> List<T> records(byte[] prefix, BiFunction<byte[], byte[], T> decode) {
        var records = new ArrayList<T>();
        try (var cursor = cursor(Space.META)) {
            for (boolean found = cursor.seek(prefix, Cursor.endOf(prefix)); found; found = cursor.next()) {
                records.add(decode.apply(cursor.key(), cursor.value()));
            }
        }
        return records;
    }

    /** Releases the view. */
    @Override
    void close();
}
