package io.raftkv.server.store.rocksdb;

import io.raftkv.server.store.Cursor;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.AbstractSlice;
import org.rocksdb.DirectSlice;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * A cursor over a region of one column family. It distinguishes the end of the data from a read error. An iterator refers to its upper
 * bound from its creation on, and RocksDB allows the bytes there to change before a seek.
 */
final class RocksCursor implements Cursor {
    private static final int MOVABLE_END_BYTES = 256;

    private final Region region;
    private final ReadOptions regionOptions;
    private final Function<ReadOptions, RocksIterator> newIterator;

    private @Nullable RocksIterator iterator;

    // The iterator's end, and the native objects that must outlive it. All are null if it ends with the region.
    private byte @Nullable [] end;
    private @Nullable AbstractSlice<?> upperBound;
    private @Nullable ReadOptions boundedOptions;

    /** The bytes of the upper bound from the second end on, so that a series of lookups needs no new iterator for each. */
    private @Nullable ByteBuffer movableEnd;

    RocksCursor(Region region, ReadOptions regionOptions, Function<ReadOptions, RocksIterator> newIterator) {
        this.region = region;
        this.regionOptions = regionOptions;
        this.newIterator = newIterator;
    }

    @Override
    public boolean seek(byte[] key, byte @Nullable [] newEnd) {
        if (newEnd != null && Arrays.compareUnsigned(key, newEnd) >= 0) {
            return false;
        }
        iteratorUpTo(newEnd).seek(region.stored(key));
        return isOnEntry();
    }

    @Override
    public boolean seekBackward(byte[] key) {
        iteratorUpTo(null).seekForPrev(region.stored(key));
        return isOnEntry();
    }

    private RocksIterator iteratorUpTo(byte @Nullable [] newEnd) {
        if (iterator != null && Arrays.equals(end, newEnd)) {
            return iterator;
        }
        end = newEnd;
        byte[] stored = newEnd == null ? null : region.stored(newEnd);
        if (iterator == null || stored == null || stored.length > MOVABLE_END_BYTES) {
            return reopen(stored == null ? null : new Slice(stored));
        }
        if (movableEnd == null) {
            movableEnd = ByteBuffer.allocateDirect(MOVABLE_END_BYTES);
        }
        movableEnd.put(0, stored);
        if (upperBound instanceof DirectSlice movable) {
            movable.setLength(stored.length);
            return iterator;
        }
        return reopen(new DirectSlice(movableEnd, stored.length));
    }

    private RocksIterator reopen(@Nullable AbstractSlice<?> bound) {
        close();
        upperBound = bound;
        boundedOptions = bound == null ? null : new ReadOptions(regionOptions).setIterateUpperBound(bound);
        iterator = newIterator.apply(boundedOptions == null ? regionOptions : boundedOptions);
        return iterator;
    }

    private RocksIterator iterator() {
        return Objects.requireNonNull(iterator, "the cursor must seek first");
    }

    @Override
    public boolean next() {
        iterator().next();
        return isOnEntry();
    }

    @Override
    public boolean previous() {
        iterator().prev();
        return isOnEntry();
    }

    @Override
    public byte[] key() {
        return region.key(iterator().key());
    }

    @Override
    public byte[] value() {
        return iterator().value();
    }

    @Override
    public byte[] value(int maxBytes) {
        var beginning = new byte[maxBytes];
        int length = iterator().value(beginning);
        return length < maxBytes ? Arrays.copyOf(beginning, length) : beginning;
    }

    @Override
    public void close() {
        release(iterator);
        release(boundedOptions);
        release(upperBound);
        iterator = null;
        boundedOptions = null;
        upperBound = null;
    }

    private static void release(@Nullable AbstractNativeReference reference) {
        if (reference != null) {
            reference.close();
        }
    }

    private boolean isOnEntry() {
        if (iterator().isValid()) {
            return true;
        }
        try {
            iterator().status();
        } catch (RocksDBException e) {
            throw region.database().failed("read", e);
        }
        return false;
    }
}
