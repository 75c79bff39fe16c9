package io.raftkv.server.store.memory;

import io.raftkv.server.store.Cursor;
import io.raftkv.server.store.Space;
import io.raftkv.server.store.StoreTransaction;
import io.raftkv.server.store.memory.MemoryStore.Contents;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A transaction of a {@link MemoryStore}: its contents when the transaction began, with the transaction's writes. */
final class MemoryTransaction implements StoreTransaction {
    private final MemoryStore store;
    private final Contents base;
    private final Runnable beforeStep;
    private final List<Write> writes = new ArrayList<>();
    private Contents contents;

    MemoryTransaction(MemoryStore store, Contents base, Runnable beforeStep) {
        this.beforeStep = beforeStep;
        this.store = store;
        this.base = base;
        this.contents = base;
    }

    @Override
    public byte @Nullable [] get(Space space, byte[] key) {
        return contents.get(space, key);
    }

    @Override
    public Cursor cursor(Space space) {
        return new MemoryView.TreeCursor(() -> contents.of(space));
    }

    @Override
    public void put(Space space, byte[] key, byte[] value) {
        add(new Write(space, key, value));
    }

    @Override
    public void delete(Space space, byte[] key) {
        add(new Write(space, key, null));
    }

    @Override
    public void commit() {
        beforeStep.run();
        store.commit(base, contents, this::writtenTo);
    }

    @Override
    public void close() {}

    private void add(Write write) {
        beforeStep.run();
        writes.add(write);
        contents = write.appliedTo(contents);
    }

    private Contents writtenTo(Contents other) {
        Contents result = other;
        for (Write write : writes) {
            result = write.appliedTo(result);
        }
        return result;
    }

    /**
     * A write.
     *
     * @param value null for a deletion
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Write(Space space, byte[] key, byte @Nullable [] value) {
        Contents appliedTo(Contents contents) {
            SortedTree tree = contents.of(space);
            return contents.with(space, value == null ? tree.without(key) : tree.with(key, value));
        }
    }
}
