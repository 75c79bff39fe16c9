package io.raftkv.jepsen.sim;

import io.raftkv.raft.snapshot.Snapshot;
import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.snapshot.SnapshotReceiver;
import io.raftkv.server.store.Cursor;
import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.store.ReadView;
import io.raftkv.server.store.Space;
import io.raftkv.server.store.StoreTransaction;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A store that lets something else happen before each step of a write. On a real server, other threads read at these
 * moments, when the writer may have changed its tables in memory but not yet the store.
 */
record InterleavedStore(OrderedStore store, Runnable beforeStep) implements OrderedStore {

    @Override
    public StoreTransaction begin() {
        StoreTransaction transaction = store.begin();
        return new StoreTransaction() {
            @Override
            public void commit() {
                beforeStep.run();
                transaction.commit();
            }

            @Override
            public void put(Space space, byte[] key, byte[] value) {
                beforeStep.run();
                transaction.put(space, key, value);
            }

            @Override
            public void delete(Space space, byte[] key) {
                beforeStep.run();
                transaction.delete(space, key);
            }

            @Override
            public byte @Nullable [] get(Space space, byte[] key) {
                return transaction.get(space, key);
            }

            @Override
            public Cursor cursor(Space space) {
                return transaction.cursor(space);
            }

            @Override
            public void close() {
                transaction.close();
            }
        };
    }

    @Override
    public ReadView view() {
        return store.view();
    }

    @Override
    public void flush() {
        store.flush();
    }

    @Override
    public byte @Nullable [] get(Space space, byte[] key) {
        return store.get(space, key);
    }

    @Override
    public byte @Nullable [] getDurable(Space space, byte[] key) {
        return store.getDurable(space, key);
    }

    @Override
    public Snapshot snapshot(long id, ToLongFunction<ReadView> lastIncludedIndex) {
        return store.snapshot(id, lastIncludedIndex);
    }

    @Override
    public SnapshotReceiver receive(SnapshotManifest manifest) {
        return store.receive(manifest);
    }

    @Override
    public void install(long lastIncludedIndex, Consumer<ReadView> check) {
        store.install(lastIncludedIndex, check);
    }

    @Override
    public long sizeInBytes() {
        return store.sizeInBytes();
    }

    @Override
    public long liveSizeInBytes() {
        return store.liveSizeInBytes();
    }

    @Override
    public void close() {
        store.close();
    }
}
