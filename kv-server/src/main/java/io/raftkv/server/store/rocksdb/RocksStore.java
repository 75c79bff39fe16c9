package io.raftkv.server.store.rocksdb;

import io.raftkv.raft.snapshot.Snapshot;
import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.snapshot.SnapshotReceiver;
import io.raftkv.raft.storage.SnapshotInbox;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.server.store.DamagedStoreException;
import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.store.ReadView;
import io.raftkv.server.store.Space;
import io.raftkv.server.store.Transaction;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;

/**
 * An {@link OrderedStore} on RocksDB, with a column family for each space and no write-ahead log. All column families
 * are flushed together, so that after a crash the data and the applied index match (known bug applied-index-apart).
 *
 * <p>The state is in one {@link RocksDatabase}. Installing a snapshot replaces it with another one. Views of the old
 * database stay readable, and its directory is deleted when the last of them is closed.
 */
public final class RocksStore implements OrderedStore {
    private final StoreDirectory directory;
    private final SnapshotInbox inbox;
    private final FullMerge merge = new FullMerge();
    private volatile RocksDatabase live;
    private volatile boolean closed;

    private RocksStore(StoreDirectory directory, SnapshotInbox inbox, RocksDatabase live) {
        this.directory = directory;
        this.inbox = inbox;
        this.live = live;
    }

    /**
     * Opens a directory, and creates it if it does not exist. Deletes unfinished work of earlier runs, except for a
     * partly received snapshot.
     *
     * @throws StorageException if the directory is locked by another process, damaged, or not writable
     */
    public static RocksStore open(Path path) {
        var directory = StoreDirectory.open(path);
        RocksDatabase live;
        try {
            live = RocksDatabase.open(directory.live());
        } catch (RuntimeException e) {
            directory.close();
            throw e;
        }
        try {
            directory.opened();
            return new RocksStore(directory, inbox(directory), live);
        } catch (RuntimeException e) {
            live.release(directory::close);
            throw e;
        }
    }

    /** After a crash, the inbox may still contain a snapshot that was already installed. */
    private static SnapshotInbox inbox(StoreDirectory directory) {
        var inbox = new SnapshotInbox(directory.disk(), StoreDirectory.INBOX);
        SnapshotManifest received = inbox.completed();
        if (received != null && received.id() == directory.installedSnapshot()) {
            inbox.discard();
        }
        return inbox;
    }

    @Override
    public ReadView view() {
        return new RocksView(enter());
    }

    @Override
    public Transaction begin() {
        return new RocksTransaction(enter());
    }

    @Override
    public void flush() {
        run(RocksDatabase::flush);
    }

    /** Flushes, unless the disk is so full that the small files might not be merged. */
    public void flushIfThereIsRoom() {
        run(database -> {
            if (SpaceLimit.freeBytes(database.directory()) >= SpaceLimit.SCARCE_BYTES) {
                database.flush();
            }
        });
    }

    @Override
    public byte @Nullable [] get(Space space, byte[] key) {
        return get(space, key, RocksDatabase::readOptions);
    }

    @Override
    public byte @Nullable [] getDurable(Space space, byte[] key) {
        return get(space, key, RocksDatabase::durableReadOptions);
    }

    private byte @Nullable [] get(Space space, byte[] key, Function<RocksDatabase, ReadOptions> options) {
        var database = enter();
        try {
            return database.db().get(database.family(space), options.apply(database), key);
        } catch (RocksDBException e) {
            throw database.failed("read", e);
        } finally {
            database.exit();
        }
    }

    @Override
    public Snapshot snapshot(long id, ToLongFunction<ReadView> lastIncludedIndex) {
        return call(database -> RocksSnapshot.take(database, directory.checkpoint(id), id, lastIncludedIndex));
    }

    @Override
    public SnapshotReceiver receive(SnapshotManifest manifest) {
        return inbox.receive(manifest);
    }

    @Override
    public void install(long lastIncludedIndex, Consumer<ReadView> check) {
        SnapshotManifest received = inbox.completed();
        if (received == null || received.lastIncludedIndex() != lastIncludedIndex) {
            throw DamagedStoreException.snapshotMissing(lastIncludedIndex);
        }
        RocksDatabase next = openReceived(received, check);
        try {
            directory.switchToNext(received.id());
        } catch (RuntimeException e) {
            next.release();
            throw e;
        }
        var former = live;
        live = next;
        former.release(() -> StoreDirectory.deleteUnused(former.directory()));
        inbox.discard();
    }

    /** Opens and checks the new state. Until the switch, a crash still leaves the old one. */
    private RocksDatabase openReceived(SnapshotManifest received, Consumer<ReadView> check) {
        var next = RocksDatabase.open(directory.prepareNext(inbox, received));
        try (var view = next.view()) {
            check.accept(view);
            return next;
        } catch (RuntimeException | Error e) {
            next.release();
            throw e;
        }
    }

    @Override
    public boolean reclaim() {
        return call(merge::run);
    }

    @Override
    public void stopReclaiming() {
        merge.stop();
    }

    /**
     * Adapts to the free disk space, so that merging files does not use the last of it. Must be called about once a
     * second, by one thread.
     */
    public void followFreeSpace() {
        run(RocksDatabase::followFreeSpace);
    }

    /** {@inheritDoc} Leaves as much space free as merging files does. */
    @Override
    public @Nullable FileChannel temporaryFile(long bytes) {
        boolean fits = SpaceLimit.freeBytes(live.directory()) >= SpaceLimit.LEFT_FREE_BYTES + bytes;
        return fits ? directory.temporaryFile() : null;
    }

    /** {@inheritDoc} Files that only an open view still needs do not count. */
    @Override
    public long sizeInBytes() {
        return sum("rocksdb.live-sst-files-size") + sum("rocksdb.cur-size-all-mem-tables");
    }

    @Override
    public long liveSizeInBytes() {
        return sum("rocksdb.estimate-live-data-size") + sum("rocksdb.cur-size-active-mem-table");
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        try {
            flush();
        } finally {
            closed = true;
            live.release(directory::close);
        }
    }

    /** The current database, for callers that know that the store stays open and its contents are not replaced. */
    RocksDatabase live() {
        return live;
    }

    /** The current database, whose native memory is kept until the matching {@link RocksDatabase#exit}. */
    private RocksDatabase enter() {
        while (!closed) {
            var database = live;
            if (database.enter()) {
                return database;
            }
            // The database was replaced meanwhile, so the next attempt finds its successor.
        }
        throw new StorageException("the store in " + directory.describe() + " is closed");
    }

    private long sum(String property) {
        return call(database -> database.sum(property));
    }

    private <T> T call(Function<RocksDatabase, T> work) {
        var database = enter();
        try {
            return work.apply(database);
        } finally {
            database.exit();
        }
    }

    private void run(Consumer<RocksDatabase> work) {
        var database = enter();
        try {
            work.accept(database);
        } finally {
            database.exit();
        }
    }
}
