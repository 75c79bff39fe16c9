package io.raftkv.server.store.memory;

import io.raftkv.server.store.Cursor;
import io.raftkv.server.store.ReadView;
import io.raftkv.server.store.Space;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A view of a {@link MemoryStore}.
 *
 * @param contents the immutable contents at the time of the view
 */
record MemoryView(MemoryStore.Contents contents) implements ReadView {

    @Override
    public byte @Nullable [] get(Space space, byte[] key) {
        return contents.get(space, key);
    }

    @Override
    public Cursor cursor(Space space) {
        return new TreeCursor(() -> contents.of(space));
    }

    @Override
    public void close() {}

    /** A cursor over a tree. Each move gets the current tree, because a transaction changes it. */
    static final class TreeCursor implements Cursor {
        private final Supplier<SortedTree> tree;
        private SortedTree.@Nullable Node current;
        private byte @Nullable [] end;

        TreeCursor(Supplier<SortedTree> tree) {
            this.tree = tree;
        }

        @Override
        public boolean seek(byte[] key, byte @Nullable [] newEnd) {
            end = newEnd;
            return stand(tree.get().atOrAfter(key));
        }

        @Override
        public boolean seekBackward(byte[] key) {
            end = null;
            return stand(tree.get().atOrBefore(key));
        }

        @Override
        public boolean next() {
            return stand(tree.get().after(key()));
        }

        @Override
        public boolean previous() {
            return stand(tree.get().before(key()));
        }

        @Override
        public byte[] key() {
            return entry().key();
        }

        @Override
        public byte[] value() {
            return entry().value();
        }

        @Override
        public void close() {}

        private boolean stand(SortedTree.@Nullable Node node) {
            current = node != null && (end == null || Arrays.compareUnsigned(node.key(), end) < 0) ? node : null;
            return current != null;
        }

        private SortedTree.Node entry() {
            if (current == null) {
                throw new IllegalStateException("the cursor is not on an entry");
            }
            return current;
        }
    }
}
