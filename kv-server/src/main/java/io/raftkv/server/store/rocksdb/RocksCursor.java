package io.raftkv.server.store.rocksdb;

import io.raftkv.server.store.Cursor;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** A cursor over a region of one column family. It distinguishes the end of the data from a read error. */
record RocksCursor(Region region, RocksIterator iterator) implements Cursor {

    @Override
    public boolean seek(byte[] key) {
        iterator.seek(region.stored(key));
        return isOnEntry();
    }

    @Override
    public boolean seekBackward(byte[] key) {
        iterator.seekForPrev(region.stored(key));
        return isOnEntry();
    }

    @Override
    public boolean next() {
        iterator.next();
        return isOnEntry();
    }

    @Override
    public boolean previous() {
        iterator.prev();
        return isOnEntry();
    }

    @Override
    public byte[] key() {
        return region.key(iterator.key());
    }

    @Override
    public byte[] value() {
        return iterator.value();
    }

    @Override
    public void close() {
        iterator.close();
    }

    private boolean isOnEntry() {
        if (iterator.isValid()) {
            return true;
        }
        try {
            iterator.status();
        } catch (RocksDBException e) {
            throw region.database().failed("read", e);
        }
        return false;
    }
}
