package io.raftkv.server.store.rocksdb;

import io.raftkv.raft.internal.storage.DiskBudget;
import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.store.ReadView;
import io.raftkv.server.store.Space;
import io.raftkv.server.store.StoreTransaction;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;

/**
 * Reads and writes a store whose state is in a region. Snapshots, sizes and closing depend on whether that is a whole
 * database ({@link RocksStore}) or a part of one ({@link SharedStore}).
 */
abstract class RegionStore implements OrderedStore {
    final StoreDirectory directory;
    final LiveRegion live;
    final DiskBudget.Claim headroom;
    private final FullMerge merge = new FullMerge();

    RegionStore(StoreDirectory directory, LiveRegion live) {
        this.directory = directory;
        this.live = live;
        this.headroom = directory.budget().headroom();
    }

    @Override
    public ReadView view() {
        return new RocksView(live.enter());
    }

    @Override
    public StoreTransaction begin() {
        return new RocksTransaction(live.enter());
    }

    @Override
    public void flush() {
        live.run(Region::flush);
    }

    @Override
    public byte @Nullable [] get(Space space, byte[] key) {
        return get(space, key, Region::readOptions);
    }

    @Override
    public byte @Nullable [] getDurable(Space space, byte[] key) {
        return get(space, key, entered -> entered.database().durableReadOptions());
    }

    private byte @Nullable [] get(Space space, byte[] key, Function<Region, ReadOptions> options) {
        var entered = live.enter();
        try {
            return entered.get(space, key, options.apply(entered));
        } finally {
            entered.exit();
        }
    }

    @Override
    public @Nullable FileChannel temporaryFile(long bytes) {
        return directory.temporaryFile(bytes);
    }

    @Override
    public @Nullable OrderedStore temporaryStore(long bytes) {
        Path path = directory.temporaryPath(bytes);
        return path == null ? null : RocksStore.openTemporary(path);
    }

    @Override
    public boolean reclaim() {
        return live.call(merge::run);
    }

    @Override
    public void reclaim(Space space, byte[] last) {
        live.run(region -> merge.run(region, space, last));
    }

    /** {@inheritDoc} RocksDB notices such runs when it writes a file; see {@link RocksTuning#TOMBSTONE_RUN}. */
    @Override
    public void dropTombstones() {
        live.run(region -> {
            var database = region.database();
            if (database.merges().isScarce()) {
                return;
            }
            if (database.takeInheritedTombstones()) {
                merge.run(database, Space.KEYS);
            } else if (database.unflushedTombstones(database.family(Space.KEYS)) >= RocksTuning.TOMBSTONE_RUN) {
                region.flush();
            }
        });
    }

    @Override
    public KeyMemory keyMemory() {
        return live.call(region -> region.database().keyMemory());
    }

    @Override
    public boolean isDamaged() {
        return live.peek().database().isDamaged();
    }

    @Override
    public boolean hasSpaceFor(long bytes) {
        return directory.budget().availableBytes() - bytes >= Merges.SCARCE_BYTES;
    }

    @Override
    public long spareBytes() {
        return live.peek().database().merges().spareBytes();
    }

    @Override
    public void keepFree(long bytes) {
        headroom.set(bytes);
    }

    @Override
    public void stopReclaiming() {
        merge.stop();
    }
}
