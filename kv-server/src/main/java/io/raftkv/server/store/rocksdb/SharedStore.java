package io.raftkv.server.store.rocksdb;

import io.raftkv.raft.internal.storage.DiskBudget;
import io.raftkv.raft.internal.storage.SnapshotInbox;
import io.raftkv.raft.snapshot.Snapshot;
import io.raftkv.raft.snapshot.SnapshotFile;
import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.snapshot.SnapshotReceiver;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.server.store.ReadView;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** One store of a {@link SharedRocks}, which owns its region. */
final class SharedStore extends RegionStore {
    /** Installing writes the entries of a {@link RegionFile} again, and RocksDB compresses them less. An estimate. */
    private static final int INSTALLED_BYTES_PER_BYTE = 2;

    private final SharedRocks owner;
    private final long id;
    private final SnapshotInbox inbox;
    private volatile @Nullable InFiles measured;

    /** The space that is promised to the latest snapshot. */
    private volatile DiskBudget.@Nullable Claim incoming;

    /**
     * The part of a region that is in the files.
     *
     * @param version changes whenever the files do
     * @param mark see {@link Backlog#durableMark}
     */
    private record InFiles(Region region, long version, long bytes, long mark) {}

    SharedStore(SharedRocks owner, long id, StoreDirectory directory, SnapshotInbox inbox, Region region) {
        super(directory, new LiveRegion(region, owner.describe(id)));
        this.owner = owner;
        this.id = id;
        this.inbox = inbox;
    }

    @Override
    public Snapshot snapshot(long snapshotId, ToLongFunction<ReadView> lastIncludedIndex) {
        try (var state = view()) {
            return RocksSnapshot.copy(state, owner.newCheckpoint(), snapshotId, lastIncludedIndex.applyAsLong(state));
        }
    }

    @Override
    public SnapshotReceiver receive(SnapshotManifest manifest) {
        flush(); // If a crash lost a new store, the next start would delete its inbox.
        var receiver = ReservingReceiver.of(
                inbox.receive(manifest), directory.budget(), (1 + INSTALLED_BYTES_PER_BYTE) * manifest.totalBytes());
        incoming = receiver.claim();
        return receiver;
    }

    @Override
    public void install(long lastIncludedIndex, Consumer<ReadView> check) {
        SnapshotManifest received = StoreDirectory.received(inbox, lastIncludedIndex);
        if (!received.files().stream().map(SnapshotFile::name).toList().equals(List.of(RegionFile.NAME))) {
            throw new StorageException(owner.describe(id) + " has received a snapshot in an unknown format, without"
                    + " the single file " + RegionFile.NAME + ": start the release that sent it, or a later one");
        }
        owner.replace(id, live, received.id(), next -> {
            var claim = incoming;
            RegionFile.read(directory.resolve(inbox.pathOf(RegionFile.NAME)), next, loadedBytes -> {
                if (claim != null) {
                    claim.set(Math.max(0, INSTALLED_BYTES_PER_BYTE * received.totalBytes() - loadedBytes));
                }
            });
            try (var view = next.view()) {
                check.accept(view);
            }
        });
        inbox.discard();
    }

    /** {@inheritDoc} At least one block, because the files do not show smaller parts. */
    @Override
    public long sizeInBytes() {
        return live.call(region -> {
            Backlog backlog = Objects.requireNonNull(region.backlog());
            long version = region.database().sum("rocksdb.current-super-version-number");
            InFiles files = measured;
            if (files == null || !files.region().equals(region) || files.version() != version) {
                // In this order, a flush in between makes the result too small once. Too large could raise an alarm.
                files = new InFiles(region, version, region.fileBytes(), backlog.durableMark());
                measured = files;
            }
            return Math.max(RocksTuning.BLOCK_BYTES, files.bytes()) + backlog.bytes(files.mark());
        });
    }

    /** The same as {@link #sizeInBytes}, because RocksDB estimates obsolete data only for a whole database. */
    @Override
    public long liveSizeInBytes() {
        return sizeInBytes();
    }

    boolean isOpen() {
        return !live.isClosed();
    }

    /** Does not flush; {@link SharedRocks#close} does that once for all stores. */
    @Override
    public void close() {
        stopReclaiming();
        live.close();
        headroom.close();
    }
}
