package io.raftkv.server.store;

import io.raftkv.raft.snapshot.Snapshot;
import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.snapshot.SnapshotReceiver;
import io.raftkv.raft.storage.StorageException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A store of byte keys and byte values in several {@link Space spaces}, ordered by the unsigned bytes of the key.
 *
 * <p>The store has no write-ahead log, because the Raft log serves as one. After a crash it contains exactly the state
 * of the last {@link #flush()}, or of a later flush by the store itself. All spaces then have the state of the same
 * time, and each transaction is contained completely or not at all. The state machine replays the log from the stored
 * applied index.
 *
 * <p>Any thread can open a view at any time. Several transactions may be open at the same time if they write different
 * keys; the store does not detect conflicts. All methods throw {@link StorageException} if the storage fails.
 *
 * <p>Byte arrays passed to or returned by the store are not copied, and must not be changed afterwards.
 */
public interface OrderedStore extends AutoCloseable {

    /**
     * The committed state, which later commits do not change. Close it soon, because it keeps old data from being
     * freed.
     */
    ReadView view();

    /** A transaction based on the committed state, for use by one thread. */
    StoreTransaction begin();

    /** Makes everything committed so far durable, and returns when it is. */
    void flush();

    /** The current value of a key, or null. */
    byte @Nullable [] get(Space space, byte[] key);

    /** The value of a key after a crash at this time, or null. */
    byte @Nullable [] getDurable(Space space, byte[] key);

    /**
     * Creates a snapshot of the committed state at some time during this call, between two transactions. Reads and
     * writes continue meanwhile.
     *
     * @param id the random id of the snapshot
     * @param lastIncludedIndex returns the index of the last log entry in a state. It is called with the state in the
     *     snapshot, not with the current one, so that index and data match (known bug applied-index-apart)
     * @throws io.raftkv.raft.storage.StorageException.NoSpace if the disk has no free space for it; the store remains usable
     */
    Snapshot snapshot(long id, ToLongFunction<ReadView> lastIncludedIndex);

    /**
     * Starts to receive a snapshot of another store, without changing the current data, or continues with one that has
     * an equal manifest. A partly received snapshot with another manifest is deleted.
     *
     * @throws io.raftkv.raft.storage.StorageException.NoSpace if the disk has no free space to install it; the store remains usable
     */
    SnapshotReceiver receive(SnapshotManifest manifest);

    /**
     * Replaces all data atomically with the completely received snapshot. A crash leaves the old state or the new one;
     * after this method returns, the new one is durable. Open views keep the old state, and later ones see the new one.
     * No transaction may be open.
     *
     * @param lastIncludedIndex the snapshot's {@link SnapshotManifest#lastIncludedIndex()}
     * @param check checks the received state before it replaces the old one; if it throws, nothing is replaced
     * @throws DamagedStoreException if there is no such snapshot, or it is incomplete
     */
    void install(long lastIncludedIndex, Consumer<ReadView> check);

    /**
     * A new temporary file, which is deleted when it is closed.
     *
     * @param bytes how much is going to be written
     * @return null if the disk has too little space
     */
    default @Nullable FileChannel temporaryFile(long bytes) {
        try {
            return FileChannel.open(
                    Files.createTempFile(ProcessLimits.temporaryDirectory(), "raft-kv", null),
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE);
        } catch (IOException e) {
            throw new StorageException("a temporary file cannot be created: " + e, e);
        }
    }

    /** A new, empty store, which is deleted when it is closed; null if the disk has no free space for so many bytes. */
    default @Nullable OrderedStore temporaryStore(long bytes) {
        return null;
    }

    /**
     * Copies the committed state into an empty store. Needs memory for a few MiB.
     *
     * @return false if the disk has become too full for that
     */
    default boolean copyTo(OrderedStore empty) {
        try (var view = view()) {
            for (Space space : Space.values()) {
                try (var entries = view.cursor(space)) {
                    for (boolean found = entries.seekToFirst(); found; ) {
                        try (var transaction = empty.begin()) {
                            for (long bytes = 0; found && bytes < 1 << 20; found = entries.next()) {
                                byte[] key = entries.key();
                                byte[] value = entries.value();
                                transaction.put(space, key, value);
                                bytes += key.length + value.length;
                            }
                            transaction.commit();
                        }
                        if (empty.spareBytes() < 0) {
                            return false;
                        }
                    }
                }
            }
        }
        return true;
    }

    /** The size of the store, in bytes. */
    long sizeInBytes();

    /** An estimate of {@link #sizeInBytes()} without obsolete data. */
    long liveSizeInBytes();

    /**
     * Frees the disk space of all deleted data, and returns when it is available, which may take minutes. Reads and
     * writes continue meanwhile. For use by one thread at a time.
     *
     * @return false if the disk has too little space for this operation
     * @throws java.util.concurrent.CancellationException after {@link #stopReclaiming}
     */
    default boolean reclaim() {
        return true;
    }

    /** Like {@link #reclaim()}, for the keys of one space up to {@code last}. Does nothing if the disk has too little space. */
    default void reclaim(Space space, byte[] last) {}

    /**
     * Has long runs of deleted entries in {@link Space#KEYS} merged away, so that cursors no longer step over them. Most of that happens
     * later, in the background, but the first call may merge that whole space before it returns. Does nothing if there are few, or if
     * disk space is scarce. For the thread that calls {@link #reclaim()}.
     */
    default void dropTombstones() {}

    /**
     * The parts of the stored keys that need memory. They matter only if keys are very long.
     *
     * @param residentBytes the first and the last key of each file, which always stay in memory
     * @param indexBytes the top levels of the indexes of {@link Space#KEYS}. They are tiny, unless neighboring keys agree in their
     *     first kilobytes: then they repeat every key
     */
    record KeyMemory(long residentBytes, long indexBytes) {
        public static final KeyMemory NONE = new KeyMemory(0, 0);
    }

    /** May block. */
    default KeyMemory keyMemory() {
        return KeyMemory.NONE;
    }

    /** Whether a read has found a wrong checksum in the files of this store, which it may share. Does not block. */
    default boolean isDamaged() {
        return false;
    }

    /**
     * How much more may be written before {@link #reclaim()} might not fit any more; negative if that has happened. {@link Long#MAX_VALUE}
     * unless disk space is scarce. May be a second or a few MiB old, and so does not block.
     */
    default long spareBytes() {
        return Long.MAX_VALUE;
    }

    /** Sets how much space puts must leave, because deletions of this store that cannot be refused may need it. */
    default void keepFree(long bytes) {}

    /** Whether the disk can take so many bytes before space becomes scarce. */
    default boolean hasSpaceFor(long bytes) {
        return true;
    }

    /**
     * Makes {@link #reclaim} end soon, and prevents later calls, because the store is about to be closed. Safe for use
     * by any thread.
     */
    default void stopReclaiming() {}

    /**
     * Flushes, and releases all resources. Open views stay readable; their resources are released when the last one is
     * closed. A store that shares its files with others leaves the flush to the owner of the files.
     */
    @Override
    void close();
}
