package io.raftkv.server.store.memory;

import io.raftkv.raft.snapshot.Snapshot;
import io.raftkv.raft.snapshot.SnapshotFile;
import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.snapshot.SnapshotReceiver;
import io.raftkv.server.store.ContentsFile;
import io.raftkv.server.store.DamagedStoreException;
import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.store.ReadView;
import io.raftkv.server.store.Space;
import io.raftkv.server.store.StoreTransaction;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An {@link OrderedStore} in memory, for simulations and tests. It gives the same guarantees as one on disk, and no
 * more: {@link #crash()} restores exactly the state of the last {@link #flush()} or {@link #install}.
 */
public final class MemoryStore implements OrderedStore {
    private final AtomicReference<Contents> committed = new AtomicReference<>(Contents.EMPTY);
    private final Runnable beforeStep;
    private volatile Contents flushed = Contents.EMPTY;
    private volatile @Nullable MemoryReceiver received;

    /** An empty store. */
    public MemoryStore() {
        this(() -> {});
    }

    /**
     * An empty store that lets something else happen before each put, deletion and commit. On a real server, other threads
     * read at these moments, when the writer may have changed its tables in memory but not yet the store.
     */
    public MemoryStore(Runnable beforeStep) {
        this.beforeStep = beforeStep;
    }

    /** Discards everything since the last flush, and an incomplete snapshot. Open views do not change. */
    public void crash() {
        committed.set(flushed);
        var lost = received;
        if (lost != null && !lost.isComplete()) {
            received = null;
        }
    }

    @Override
    public ReadView view() {
        return new MemoryView(current());
    }

    @Override
    public StoreTransaction begin() {
        return new MemoryTransaction(this, current(), beforeStep);
    }

    @Override
    public void flush() {
        flushed = current();
    }

    @Override
    public byte @Nullable [] get(Space space, byte[] key) {
        return current().get(space, key);
    }

    @Override
    public byte @Nullable [] getDurable(Space space, byte[] key) {
        return flushed.get(space, key);
    }

    @Override
    public Snapshot snapshot(long id, ToLongFunction<ReadView> lastIncludedIndex) {
        Contents frozen = current();
        return MemorySnapshot.of(frozen, id, lastIncludedIndex.applyAsLong(new MemoryView(frozen)));
    }

    @Override
    public SnapshotReceiver receive(SnapshotManifest manifest) {
        var begun = received;
        if (begun == null || !begun.manifest().equals(manifest)) {
            begun = new MemoryReceiver(manifest);
            received = begun;
        }
        return begun;
    }

    @Override
    public void install(long lastIncludedIndex, Consumer<ReadView> check) {
        var complete = received;
        if (complete == null
                || !complete.isComplete()
                || complete.manifest().lastIncludedIndex() != lastIncludedIndex) {
            throw DamagedStoreException.snapshotMissing(lastIncludedIndex);
        }
        Contents contents = complete.contents();
        check.accept(new MemoryView(contents));
        flushed = contents;
        committed.set(contents);
        received = null;
    }

    @Override
    public long sizeInBytes() {
        return current().bytes();
    }

    @Override
    public long liveSizeInBytes() {
        return current().bytes();
    }

    @Override
    public void close() {
        flush();
    }

    /**
     * Commits a transaction that began with {@code base}. If the contents have not changed since then, {@code result}
     * replaces them. Otherwise the transaction's writes are applied to the new contents.
     */
    void commit(Contents base, Contents result, UnaryOperator<Contents> writes) {
        if (!committed.compareAndSet(base, result)) {
            committed.updateAndGet(writes);
        }
    }

    Contents current() {
        return Objects.requireNonNull(committed.get());
    }

    /** The entire contents of the store at one time. */
    record Contents(SortedTree meta, SortedTree keys, SortedTree revisions) {
        static final Contents EMPTY = new Contents(SortedTree.EMPTY, SortedTree.EMPTY, SortedTree.EMPTY);

        SortedTree of(Space space) {
            return switch (space) {
                case META -> meta;
                case KEYS -> keys;
                case REVISIONS -> revisions;
            };
        }

        byte @Nullable [] get(Space space, byte[] key) {
            var node = of(space).get(key);
            return node == null ? null : node.value();
        }

        Contents with(Space space, SortedTree changed) {
            return switch (space) {
                case META -> new Contents(changed, keys, revisions);
                case KEYS -> new Contents(meta, changed, revisions);
                case REVISIONS -> new Contents(meta, keys, changed);
            };
        }

        long bytes() {
            return meta.bytes() + keys.bytes() + revisions.bytes();
        }
    }

    /**
     * A snapshot of a {@link MemoryStore}, which consists of one file.
     *
     * @param manifest describes the file
     * @param file a {@link ContentsFile}
     */
    private record MemorySnapshot(SnapshotManifest manifest, ByteBuffer file) implements Snapshot {

        static MemorySnapshot of(MemoryStore.Contents contents, long id, long lastIncludedIndex) {
            var bytes = new ByteArrayOutputStream();
            try {
                ContentsFile.write(new MemoryView(contents), bytes);
            } catch (IOException e) {
                throw new UncheckedIOException("could not write to an array", e);
            }
            var file = ByteBuffer.wrap(bytes.toByteArray());
            var files = List.of(new SnapshotFile("contents", file.limit()));
            return new MemorySnapshot(new SnapshotManifest(id, lastIncludedIndex, files), file);
        }

        @Override
        public void read(long offset, ByteBuffer target) {
            int length = target.remaining();
            target.put(target.position(), file, Math.toIntExact(offset), length);
            target.position(target.position() + length);
        }

        @Override
        public void close() {}
    }
}
