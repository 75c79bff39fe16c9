package io.raftkv.server.store.rocksdb;

import io.raftkv.server.store.BigEndian;
import io.raftkv.server.store.Space;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The writes to one region of a shared database that are only in memory. Safe for use by any thread.
 *
 * <p>RocksDB can only guess how much of its memory belongs to a range of keys, from the average entry of all regions.
 * So this class counts the bytes written. RocksDB also flushes by itself. To notice that, a transaction now and then
 * includes a <em>mark</em> with the count, and the mark that has reached the files tells how much they contain.
 */
final class Backlog {
    /** The distance between marks, and so the most that is counted twice. */
    private static final long MARK_EVERY_BYTES = 16 << 10;

    private final RocksDatabase database;
    private final GroupFlush flushes;
    private final byte[] markKey;
    private final AtomicLong written;

    /** The number of the flush that makes the last write durable. */
    private final AtomicLong needed = new AtomicLong();

    /**
     * An empty backlog.
     *
     * @param markKey the key of the mark in the database, in {@link Space#META}
     */
    Backlog(RocksDatabase database, GroupFlush flushes, byte[] markKey) {
        this.database = database;
        this.flushes = flushes;
        this.markKey = markKey;
        this.written = new AtomicLong(durableMark());
    }

    byte[] markKey() {
        return markKey;
    }

    /** Counts a transaction before it is written. Returns the mark that it must include, if any. */
    byte @Nullable [] beforeWrite(long bytes) {
        long count = written.addAndGet(bytes);
        return count / MARK_EVERY_BYTES == (count - bytes) / MARK_EVERY_BYTES ? null : BigEndian.of(count);
    }

    void afterWrite() {
        long number = flushes.afterWrite();
        if (needed.get() < number) {
            needed.accumulateAndGet(number, Math::max);
        }
    }

    /** Makes the writes durable. Returns at once if they are. */
    void flush() {
        flushes.await(needed.get());
    }

    /** The count in the last mark that has reached the files. */
    long durableMark() {
        byte[] mark = database.get(Space.META, markKey, database.durableReadOptions());
        return mark == null ? 0 : BigEndian.getLong(mark, 0);
    }

    /** The size of the writes in memory, given the {@link #durableMark}. */
    long bytes(long durableMark) {
        return flushes.isDone(needed.get()) ? 0 : written.get() - durableMark;
    }
}
