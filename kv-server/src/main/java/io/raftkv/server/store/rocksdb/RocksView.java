package io.raftkv.server.store.rocksdb;

import io.raftkv.server.store.Cursor;
import io.raftkv.server.store.ReadView;
import io.raftkv.server.store.Space;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.Snapshot;

/** A view based on a RocksDB snapshot, which includes all column families. */
final class RocksView implements ReadView {
    private static final long READ_AHEAD_BYTES = 128 << 10;

    private final Region region;
    private final RocksDatabase database;
    private final Snapshot snapshot;
    private final ReadOptions readOptions;
    private @Nullable ReadOptions scanOptions;

    /** Takes over one use of the region. */
    RocksView(Region region) {
        this.region = region;
        this.database = region.database();
        this.snapshot = database.db().getSnapshot();
        this.readOptions = new ReadOptions(region.readOptions()).setSnapshot(snapshot);
    }

    @Override
    public byte @Nullable [] get(Space space, byte[] key) {
        return region.get(space, key, readOptions);
    }

    @Override
    public Cursor cursor(Space space) {
        return cursor(space, readOptions);
    }

    private Cursor cursor(Space space, ReadOptions options) {
        return new RocksCursor(region, options, bounded -> database.db().newIterator(database.family(space), bounded));
    }

    @Override
    public Cursor scan(Space space) {
        if (scanOptions == null) {
            scanOptions = new ReadOptions(readOptions).setFillCache(false).setReadaheadSize(READ_AHEAD_BYTES);
        }
        return cursor(space, scanOptions);
    }

    @Override
    public void close() {
        if (scanOptions != null) {
            scanOptions.close();
        }
        readOptions.close();
        database.db().releaseSnapshot(snapshot);
        snapshot.close();
        region.exit();
    }
}
