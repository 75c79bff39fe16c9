package io.raftkv.server.bbolt;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writes the tree of a bucket from the leaves up. Of each level, it keeps at most the elements of two pages in memory.
 */
final class TreeWriter {
    /**
     * A page with fewer elements is not closed, even if it needs more than one page. Then the last page of a level can
     * take an element from the one before: a branch page must have at least two.
     */
    private static final int MIN_BRANCH_ELEMENTS = 4;

    private static final int MAX_ELEMENTS = 0xfffe;
    private static final double MAX_UNUSED_SHARE = 0.125;

    private final PageWriter pages;
    private final Level leaves;
    private byte @Nullable [] lastKey;

    TreeWriter(PageWriter pages) {
        this.pages = pages;
        this.leaves = new Level(BoltFormat.LEAF);
    }

    /** Adds an entry, whose key must be greater than the one before. */
    void add(byte[] key, int valueBytes, Entries.Value value) throws IOException {
        byte[] read = pages.needsValues() ? value.read() : null;
        if (read != null && read.length != valueBytes) {
            throw new IllegalStateException("a value has " + read.length + " bytes, not " + valueBytes);
        }
        add(new Element(key, 0, 0, valueBytes, read));
    }

    /** Adds a bucket with this root page. */
    void addBucket(String name, long root) throws IOException {
        var bucket = new byte[BoltFormat.BUCKET_BYTES];
        BoltFormat.wrap(bucket).putLong(root);
        add(new Element(name.getBytes(StandardCharsets.US_ASCII), BoltFormat.IS_BUCKET, 0, bucket.length, bucket));
    }

    private void add(Element element) throws IOException {
        if (lastKey != null && Arrays.compareUnsigned(lastKey, element.key()) >= 0) {
            throw new IllegalArgumentException("the keys do not ascend");
        }
        lastKey = element.key();
        leaves.add(element);
    }

    /** Writes the remaining pages, and returns the root page. */
    long finish() throws IOException {
        return leaves.finish();
    }

    /** The pages at the same distance from the leaves. */
    private final class Level {
        private final int type;
        private List<Element> complete = List.of();
        private List<Element> current = new ArrayList<>();
        private long currentBytes = BoltFormat.HEADER_BYTES;
        private @Nullable Level parent;

        Level(int type) {
            this.type = type;
        }

        void add(Element element) throws IOException {
            int min = type == BoltFormat.LEAF ? 1 : MIN_BRANCH_ELEMENTS;
            if (isTooFullFor(element) && current.size() >= min) {
                write(complete);
                complete = current;
                current = new ArrayList<>();
                currentBytes = BoltFormat.HEADER_BYTES;
            }
            current.add(element);
            currentBytes += element.sizeInBytes();
        }

        /** Instead of staying partly empty, a page gets an overflow page. Values of 2 KiB would waste half of the file. */
        private boolean isTooFullFor(Element element) {
            long unusedBytes = Math.floorMod(-currentBytes, BoltFile.PAGE_BYTES);
            return current.size() == MAX_ELEMENTS
                    || (element.sizeInBytes() > unusedBytes && unusedBytes <= MAX_UNUSED_SHARE * currentBytes);
        }

        private void write(List<Element> elements) throws IOException {
            if (!elements.isEmpty()) {
                var above = parent;
                if (above == null) {
                    above = new Level(BoltFormat.BRANCH);
                    parent = above;
                }
                above.add(Element.branch(elements.getFirst().key(), pages.write(type, elements)));
            }
        }

        long finish() throws IOException {
            if (complete.isEmpty() && parent == null) {
                return pages.write(type, current);
            }
            if (type == BoltFormat.BRANCH && current.size() == 1) {
                current.addFirst(complete.removeLast());
            }
            write(complete);
            write(current);
            return Objects.requireNonNull(parent).finish();
        }
    }
}
