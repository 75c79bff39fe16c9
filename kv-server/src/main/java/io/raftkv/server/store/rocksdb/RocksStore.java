package io.raftkv.server.store.rocksdb;

import io.raftkv.raft.internal.storage.DiskFiles;
import io.raftkv.raft.internal.storage.SnapshotInbox;
import io.raftkv.raft.snapshot.Snapshot;
import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.snapshot.SnapshotReceiver;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.server.store.DamagedStoreException;
import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.store.ReadView;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * An {@link OrderedStore} on RocksDB, with a column family for each space and no write-ahead log. All column families
 * are flushed together, so that after a crash the data and the applied index match (known bug applied-index-apart).
 *
 * <p>The state is in one {@link RocksDatabase}. Installing a snapshot replaces it with another one. Views of the old
 * database stay readable, and its directory is deleted when the last of them is closed.
 */
public final class RocksStore extends RegionStore {
    private final SnapshotInbox inbox;
    private Runnable afterClosing = () -> {};
    private volatile DamageListener onDamage = DamageListener.NONE;

    private RocksStore(StoreDirectory directory, SnapshotInbox inbox, RocksDatabase database) {
        super(directory, new LiveRegion(Region.whole(database), "the store in " + directory.describe()));
        this.inbox = inbox;
    }

    /**
     * Loads RocksDB's native library now, instead of when the first store is opened.
     *
     * @throws StorageException if it cannot be unpacked or executed
     */
    public static void loadLibrary() {
        RocksLibrary.load();
    }

    /**
     * Opens a directory, and creates it if it does not exist. Deletes unfinished work of earlier runs, except for a
     * partly received snapshot.
     *
     * @throws StorageException if the directory is locked by another process, damaged, or not writable
     */
    public static RocksStore open(Path path) {
        return open(path, NioDisk.open(path));
    }

    /** The same with a disk for this directory, through which a test sees most steps that are not RocksDB's own. */
    public static RocksStore open(Path path, Disk disk) {
        var directory = StoreDirectory.open(path, disk);
        RocksDatabase live;
        try {
            live = RocksDatabase.open(directory.live());
        } catch (RuntimeException e) {
            directory.close();
            throw e;
        }
        try {
            directory.opened();
            return new RocksStore(
                    directory, directory.inbox(StoreDirectory.INBOX, directory.installedSnapshot()), live);
        } catch (RuntimeException e) {
            live.release(directory::close);
            throw e;
        }
    }

    /** Opens a store whose directory is deleted when it is closed. */
    static RocksStore openTemporary(Path path) {
        var store = open(path);
        store.afterClosing = () -> DiskFiles.deleteUnused(path);
        return store;
    }

    /**
     * Sets the listener for wrong checksums. If one has stopped the last run, first reads all files. Must be called before a snapshot is installed.
     *
     * @throws DamagedStoreException if they are still damaged
     */
    public void watchForDamage(DamageListener listener) {
        onDamage = listener;
        DamageMark.watch(live(), listener);
    }

    /** Flushes, unless other programs have taken the space for that. */
    public void flushIfSpaceAllows() {
        live.run(region -> {
            if (region.database().hasSpaceToFlush()) {
                region.flush();
            }
        });
    }

    @Override
    public Snapshot snapshot(long id, ToLongFunction<ReadView> lastIncludedIndex) {
        return live.call(
                region -> RocksSnapshot.take(region.database(), directory.checkpoint(id), id, lastIncludedIndex));
    }

    @Override
    public SnapshotReceiver receive(SnapshotManifest manifest) {
        return ReservingReceiver.of(inbox.receive(manifest), directory.budget(), manifest.totalBytes());
    }

    @Override
    public void install(long lastIncludedIndex, Consumer<ReadView> check) {
        SnapshotManifest received = StoreDirectory.received(inbox, lastIncludedIndex);
        RocksDatabase next = openReceived(received, check);
        try {
            directory.switchToNext(received.id());
        } catch (RuntimeException e) {
            next.release();
            throw e;
        }
        var former = live.peek();
        former.database().onDamage(damage -> {});
        DamageMark.watch(next, onDamage);
        live.replace(Region.whole(next));
        release(former, () -> DiskFiles.deleteUnused(former.database().directory()));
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

    /**
     * Adapts to the free disk space. While that is scarce, files are merged only in this call, which an interrupt ends early. Must be
     * called about once a second, by one thread.
     */
    public void followFreeSpace() {
        live.run(region -> region.database().followFreeSpace());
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
        if (live.isClosed()) {
            return;
        }
        try {
            flush();
        } finally {
            live.close();
            headroom.close();
            release(live.peek(), () -> {
                directory.close();
                afterClosing.run();
            });
        }
    }

    /** The current database, for callers that know that the store stays open and its contents are not replaced. */
    RocksDatabase live() {
        return live.peek().database();
    }

    /** Runs {@code afterwards} when the region's database is closed, which is now or after its last view. */
    private static void release(Region region, Runnable afterwards) {
        region.database().release(afterwards);
        region.release();
    }

    private long sum(String property) {
        return live.call(region -> region.database().sum(property));
    }
}
