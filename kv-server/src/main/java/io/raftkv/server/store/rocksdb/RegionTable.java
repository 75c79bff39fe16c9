package io.raftkv.server.store.rocksdb;

import io.raftkv.raft.storage.StorageException;
import io.raftkv.server.store.BigEndian;
import io.raftkv.server.store.Space;
import io.raftkv.server.store.StoreTransaction;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The records in region 0 of a shared database: which regions exist, and which of them has the state of each store. The
 * package description lists them. Changes become durable with the next flush, in the order in which they were made. The
 * caller must keep the database open.
 */
final class RegionTable {
    /** The region of the records. */
    static final long NUMBER = 0;

    private static final Logger LOG = LoggerFactory.getLogger(RegionTable.class);
    private static final byte[] LAST_NUMBER = {'n'};
    private static final byte[] REGIONS = {'r'};
    private static final byte[] STORES = {'s'};

    private final Region records;
    private final RocksDatabase database;
    private final GroupFlush flushes;
    private final Purge purge;

    /**
     * A region and its origin.
     *
     * @param snapshotId the snapshot that the region was filled from, 0 for none
     */
    record Entry(long number, long snapshotId, Region region, Backlog backlog) {}

    RegionTable(Region records, GroupFlush flushes) {
        this.records = records;
        this.database = records.database();
        this.flushes = flushes;
        this.purge = new Purge(database, this::numbersInUse);
    }

    private synchronized SortedSet<Long> numbersInUse() {
        try (var view = records.view()) {
            var numbers = new TreeSet<>(view.records(REGIONS, (key, mark) -> BigEndian.getLong(key, 1)));
            numbers.add(nextNumber());
            return numbers;
        }
    }

    private long nextNumber() {
        byte[] last = records.get(Space.META, LAST_NUMBER, database.readOptions());
        return last == null ? 1 : BigEndian.getLong(last, 0) + 1;
    }

    /** Ends the work in the background. Must be called before the database is released. */
    void stop() {
        purge.stop();
    }

    /** Opens the region of each store, by id, and erases all other regions. */
    Map<Long, Entry> load() {
        var entries = new HashMap<Long, Entry>();
        try (var view = records.view()) {
            var leftovers = new HashSet<>(view.records(REGIONS, (key, mark) -> BigEndian.getLong(key, 1)));
            for (var store : view.records(STORES, Map::entry)) {
                long number = BigEndian.getLong(store.getValue(), 0);
                long snapshotId = BigEndian.getLong(store.getValue(), Long.BYTES);
                entries.put(BigEndian.getLong(store.getKey(), 1), open(number, snapshotId));
                leftovers.remove(number);
            }
            leftovers.forEach(this::erase);
            purge.request();
            return entries;
        } catch (RuntimeException e) {
            entries.values().forEach(entry -> entry.region().release());
            throw e;
        }
    }

    /** An empty region that belongs to no store yet. Its number is new, so no deleted data counts towards its size. */
    synchronized Entry create(long snapshotId) {
        long number = nextNumber();
        write(transaction -> {
            transaction.put(Space.META, LAST_NUMBER, BigEndian.of(number));
            transaction.put(Space.META, BigEndian.append(REGIONS, number), BigEndian.of(0));
        });
        return open(number, snapshotId);
    }

    /** Makes a region the state of a store. Flushing the region makes this durable. */
    void assign(long id, Entry entry) {
        byte[] value = BigEndian.of(entry.number(), entry.snapshotId());
        write(transaction -> transaction.put(Space.META, BigEndian.append(STORES, id), value));
        entry.backlog().afterWrite();
    }

    /** Gives a store another id. Returns the number of the flush that makes this durable. */
    long rename(long from, long to, Entry entry) {
        return write(transaction -> {
            transaction.delete(Space.META, BigEndian.append(STORES, from));
            transaction.put(Space.META, BigEndian.append(STORES, to), BigEndian.of(entry.number(), entry.snapshotId()));
        });
    }

    /** Removes a store, but not its region. Returns the number of the flush that makes this durable. */
    long remove(long id) {
        return write(transaction -> transaction.delete(Space.META, BigEndian.append(STORES, id)));
    }

    /** Releases a region, and erases it when its last view is closed. No durable record may assign it to a store. */
    void discard(Entry entry) {
        entry.region().release(() -> erase(entry.number()));
    }

    private Entry open(long number, long snapshotId) {
        var backlog = new Backlog(database, flushes, records.stored(BigEndian.append(REGIONS, number)));
        return new Entry(number, snapshotId, Region.numbered(database, number, backlog), backlog);
    }

    /** Deletes the files that contain only this region at once, and the rest in the background. */
    private void erase(long number) {
        byte[] begin = BigEndian.of(number);
        byte[] end = BigEndian.of(number + 1);
        try {
            for (ColumnFamilyHandle family : database.families()) {
                database.db().deleteFilesInRanges(family, List.of(begin, end), false);
                database.db().deleteRange(family, database.writeOptions(), begin, end);
            }
            write(transaction -> transaction.delete(Space.META, BigEndian.append(REGIONS, number)));
            purge.request();
        } catch (RocksDBException | StorageException e) {
            LOG.warn("could not delete unused data, the next start will directory={}", database.directory(), e);
        }
    }

    /** Uses a region of its own, because a view may cause a write after the owner has released the table's. */
    private long write(Consumer<StoreTransaction> writes) {
        var region = Region.numbered(database, NUMBER, null);
        try (var transaction = region.begin()) {
            writes.accept(transaction);
            transaction.commit();
        } finally {
            region.release();
        }
        return flushes.afterWrite();
    }
}
