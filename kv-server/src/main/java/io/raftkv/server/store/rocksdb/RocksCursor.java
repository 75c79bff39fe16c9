package io.raftkv.server.store.rocksdb;

import io.raftkv.server.store.Cursor;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** A cursor over one column family. It distinguishes the end of the data from a read error. */
record RocksCursor(RocksDatabase database, RocksIterator iterator) implements Cursor {

    @Override
    public boolean seek(byte[] key) {
        iterator.seek(key);
        return isOnEntry();
    }

    @Override
    public boolean seekBackward(byte[] key) {
        iterator.seekForPrev(key);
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
        return iterator.key();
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
            throw database.failed("read", e);
        }
        return false;
    }
}
