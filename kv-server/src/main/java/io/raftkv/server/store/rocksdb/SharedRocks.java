package io.raftkv.server.store.rocksdb;

import io.raftkv.raft.internal.storage.CurrentFile;
import io.raftkv.raft.internal.storage.DiskFiles;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.server.store.DamagedStoreException;
import io.raftkv.server.store.OrderedStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One RocksDB with many {@link OrderedStore stores}, which share its memory, threads, files and flushes. The package
 * description has the layout. Safe for use by any thread. All methods throw {@link StorageException} if the storage
 * fails.
 */
public final class SharedRocks implements AutoCloseable {
    private static final String FORMAT_FILE = "FORMAT";
    private static final String FORMAT = "format 1\n";
    private static final String INBOX_PREFIX = StoreDirectory.INBOX + "-";

    private final StoreDirectory directory;
    private final RocksDatabase database;
    private final GroupFlush flushes;

    /** The region of the table. Using it keeps the database open. */
    private final LiveRegion records;

    private final RegionTable table;
    private final AtomicLong checkpoints = new AtomicLong();

    /** The regions of all stores, open or not. Guarded by this, like the following fields. */
    private final Map<Long, RegionTable.Entry> regions = new HashMap<>();

    /** The stores that were opened, which may have been closed since. */
    private final Map<Long, SharedStore> stores = new HashMap<>();

    /** The number of the flush that makes the last deletion durable. */
    private long lastDeletion;

    private SharedRocks(StoreDirectory directory, RocksDatabase database) {
        this.directory = directory;
        this.database = database;
        this.flushes = new GroupFlush(database::flush);
        var region = Region.numbered(database, RegionTable.NUMBER, null);
        this.records = new LiveRegion(region, "the store in " + directory.describe());
        this.table = new RegionTable(region, flushes);
    }

    /**
     * Opens a directory, and creates it if it does not exist. Deletes unfinished work of earlier runs, except for
     * partly received snapshots.
     *
     * @throws StorageException if the directory is locked by another process, damaged, not writable, or in a later
     *     format
     */
    public static SharedRocks open(Path path) {
        return open(path, NioDisk.open(path));
    }

    /** The same with a disk for this directory, through which a test sees most steps that are not RocksDB's own. */
    public static SharedRocks open(Path path, Disk disk) {
        try {
            boolean isNew = checkFormat(disk);
            var directory = StoreDirectory.open(path, disk);
            SharedRocks rocks;
            try {
                if (isNew) {
                    CurrentFile.replace(directory.disk(), FORMAT_FILE, FORMAT);
                }
                rocks = new SharedRocks(directory, RocksDatabase.openShared(directory.live()));
            } catch (IOException | RuntimeException e) {
                directory.close();
                throw e;
            }
            rocks.load();
            return rocks;
        } catch (IOException e) {
            throw StoreDirectory.failed(path, "be opened", e);
        }
    }

    /** Returns whether the directory is new. */
    private static boolean checkFormat(Disk disk) throws IOException {
        boolean exists = disk.exists(FORMAT_FILE);
        if (!exists && !disk.exists(CurrentFile.NAME)) {
            return true;
        }
        String text = exists ? CurrentFile.text(disk, FORMAT_FILE) : "";
        if (!text.equals(CurrentFile.withChecksum(FORMAT))) {
            CurrentFile.refuseLaterFormat(FORMAT_FILE, text, disk.describe());
            throw new DamagedStoreException("file " + FORMAT_FILE + " of the store in " + disk.describe() + " is "
                    + (exists ? "damaged" : "missing") + ", so the layout of the store is unknown");
        }
        return false;
    }

    private synchronized void load() throws IOException {
        try {
            directory.opened();
            regions.putAll(table.load());
            var inboxes = new HashSet<>(directory.disk().list(""));
            regions.keySet().forEach(id -> inboxes.remove(inbox(id)));
            for (String name : inboxes) {
                if (name.startsWith(INBOX_PREFIX)) {
                    DirectoryTree.delete(directory.resolve(name));
                }
            }
        } catch (IOException | RuntimeException e) {
            release();
            throw e;
        }
    }

    /**
     * Opens the store of a replica, and creates it if it does not exist. Like a write, the creation is durable after
     * the store's next {@link OrderedStore#flush}. Closing the store neither flushes nor affects the other stores.
     *
     * @param id any number but 0
     * @throws IllegalStateException if the store is open
     */
    public synchronized OrderedStore store(long id) {
        if (id == 0) {
            throw new IllegalArgumentException("the id of a store must not be 0");
        }
        checkClosed(id);
        var entry = regions.get(id);
        if (entry == null) {
            entry = table.create(0);
            assign(id, entry);
        }
        var store =
                new SharedStore(this, id, directory, directory.inbox(inbox(id), entry.snapshotId()), entry.region());
        stores.put(id, store);
        return store;
    }

    /**
     * Deletes a store durably, if it exists. Its open views stay readable. Disk space in files that also contain other
     * stores is freed in the background.
     *
     * @throws IllegalStateException if the store is open
     */
    public void delete(long id) {
        records.run(entered -> {
            RegionTable.Entry entry;
            long flush;
            synchronized (this) {
                checkClosed(id);
                if (regions.containsKey(id)) {
                    lastDeletion = table.remove(id);
                }
                stores.remove(id);
                entry = regions.remove(id);
                flush = lastDeletion;
            }
            if (entry == null) {
                flushes.await(flush); // Another thread may be deleting the same store.
            } else {
                discardAfter(() -> flushes.await(flush), entry);
                DiskFiles.deleteUnused(directory.resolve(inbox(id)));
            }
        });
    }

    /**
     * Gives a closed store another id, atomically and durably. A store that has this id is deleted first.
     *
     * @return false if there is no such store
     */
    public boolean rename(long from, long to) {
        if (!ids().contains(from)) {
            return false;
        }
        delete(to);
        records.run(entered -> {
            long flush;
            synchronized (this) {
                checkClosed(from);
                var entry = Objects.requireNonNull(regions.get(from));
                flush = table.rename(from, to, entry);
                stores.remove(from);
                regions.remove(from);
                regions.put(to, entry);
            }
            flushes.await(flush);
        });
        return true;
    }

    /** The name for a file that the next start deletes; null if the disk has no free space for so many bytes. */
    public @Nullable Path temporaryPath(long bytes) {
        return directory.temporaryPath(bytes);
    }

    /** As {@link RocksStore#watchForDamage}. A file can have the data of many stores, so its damage concerns all of them. */
    public void watchForDamage(DamageListener listener) {
        DamageMark.watch(database, listener);
    }

    /** Whether a flush or a merge has failed so that no store can be written. Does not wait for merges. */
    public boolean hasFailed() {
        return records.call(entered -> database.refusesWrites());
    }

    /** The ids of all stores, open or not, as a copy. */
    public synchronized SortedSet<Long> ids() {
        records.checkOpen();
        return new TreeSet<>(regions.keySet());
    }

    /**
     * Flushes all stores, unless other programs have taken the space for that. Does nothing if nothing
     * was written since the last flush.
     */
    public void flushIfSpaceAllows() {
        records.run(entered -> {
            long wanted = flushes.wanted();
            if (!flushes.isDone(wanted) && database.hasSpaceToFlush()) {
                flushes.await(wanted);
            }
        });
    }

    /**
     * Adapts to the free disk space. While that is scarce, files are merged only in this call, which an interrupt ends early. Must be
     * called about once a second, by one thread.
     */
    public void followFreeSpace() {
        records.run(entered -> database.followFreeSpace());
    }

    /** Closes all stores and flushes them. Open views stay readable, and keep the directory locked. */
    @Override
    public synchronized void close() {
        if (records.isClosed()) {
            return;
        }
        stores.values().forEach(SharedStore::close);
        try {
            flushes.await(flushes.wanted());
        } finally {
            release();
        }
    }

    private void release() {
        table.stop();
        records.close();
        regions.values().forEach(entry -> entry.region().release());
        records.peek().release();
        database.release(directory::close);
    }

    /**
     * Replaces the state of an open store atomically and durably.
     *
     * @param fill writes the new state to an empty region; if it throws, nothing is replaced
     */
    void replace(long id, LiveRegion live, long snapshotId, Consumer<Region> fill) {
        records.run(entered -> {
            var next = table.create(snapshotId);
            RegionTable.Entry former;
            try {
                fill.accept(next.region());
            } catch (RuntimeException | Error e) {
                table.discard(next);
                throw e;
            }
            synchronized (this) {
                if (live.isClosed()) {
                    table.discard(next);
                    throw new StorageException(describe(id) + " was closed while it installed a snapshot");
                }
                former = Objects.requireNonNull(regions.get(id));
                assign(id, next);
            }
            discardAfter(
                    () -> {
                        try {
                            next.backlog().flush();
                        } finally {
                            live.replace(next.region());
                        }
                    },
                    former);
        });
    }

    /** Takes over the region, even if this fails. */
    private void assign(long id, RegionTable.Entry entry) {
        try {
            table.assign(id, entry);
        } catch (RuntimeException e) {
            entry.region().release();
            throw e;
        }
        regions.put(id, entry);
    }

    /** Erases a region after the flush that makes it unused. If that fails, the next start may still need it. */
    private void discardAfter(Runnable flush, RegionTable.Entry entry) {
        try {
            flush.run();
        } catch (RuntimeException | Error e) {
            entry.region().release();
            throw e;
        }
        table.discard(entry);
    }

    private void checkClosed(long id) {
        records.checkOpen();
        var store = stores.get(id);
        if (store != null && store.isOpen()) {
            throw new IllegalStateException(describe(id) + " is open; close it first");
        }
    }

    /** A new directory name for a snapshot. The ids of snapshots are unique only within a store. */
    Path newCheckpoint() {
        return directory.checkpoint(checkpoints.incrementAndGet());
    }

    /** Names a store in messages. */
    String describe(long id) {
        return "the store of replica " + Long.toHexString(id) + " in " + directory.describe();
    }

    /** The database, for callers that know that it stays open. */
    RocksDatabase database() {
        return database;
    }

    private static String inbox(long id) {
        return INBOX_PREFIX + Long.toHexString(id);
    }
}
