package io.raftkv.server.bbolt;

import java.io.IOException;
import java.io.OutputStream;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A file that is about to be written. The first page already refers to the last one, so a first pass over the entries
 * computes where everything will be. The second one writes the pages in their order, which needs no more memory than a
 * few pages and the largest value.
 */
public final class BoltFile {
    /** The page size of every file that this class writes. */
    public static final int PAGE_BYTES = 4096;

    private static final int META_PAGES = 2;

    private final NavigableMap<String, Entries> buckets;
    private final long root;
    private final long pages;
    private final byte[] firstPageEnd;

    private BoltFile(NavigableMap<String, Entries> buckets, long root, long pages, byte[] firstPageEnd) {
        this.firstPageEnd = firstPageEnd;
        this.buckets = buckets;
        this.root = root;
        this.pages = pages;
    }

    /**
     * Computes the size of a file, without reading any values.
     *
     * @param buckets the buckets by their names, which must be ASCII
     */
    public static BoltFile of(NavigableMap<String, Entries> buckets) throws IOException {
        var pages = new PageWriter(null, META_PAGES);
        long root = write(buckets, pages);
        return new BoltFile(new TreeMap<>(buckets), root, pages.next(), new byte[0]);
    }

    /** The same file with a text in the first page, of which bbolt uses only the first 80 bytes. */
    public BoltFile withText(int offset, byte[] text) {
        var end = new byte[PAGE_BYTES - offset];
        System.arraycopy(text, 0, end, 0, text.length);
        return new BoltFile(buckets, root, pages, end);
    }

    /** The size of the file. */
    public long sizeInBytes() {
        return pages * PAGE_BYTES;
    }

    /**
     * Writes the file.
     *
     * @throws IllegalStateException if the entries have changed since the first pass
     */
    public void writeTo(OutputStream output) throws IOException {
        for (int page = 0; page < META_PAGES; page++) {
            output.write(meta(page));
        }
        var writer = new PageWriter(output, META_PAGES);
        long writtenRoot = write(buckets, writer);
        if (writtenRoot != root || writer.next() != pages) {
            throw new IllegalStateException("the entries have changed while the file was being written");
        }
    }

    /** Writes everything after the meta pages, and returns the page of the root bucket. */
    private static long write(NavigableMap<String, Entries> buckets, PageWriter pages) throws IOException {
        pages.writeFreeList();
        var root = new TreeWriter(pages);
        for (var bucket : buckets.entrySet()) {
            var tree = new TreeWriter(pages);
            bucket.getValue().writeTo(tree::add);
            root.addBucket(bucket.getKey(), tree.finish());
        }
        return root.finish();
    }

    private byte[] meta(int page) {
        var bytes = new byte[PAGE_BYTES];
        var meta = BoltFormat.wrap(bytes)
                .putLong(page)
                .putShort((short) BoltFormat.META)
                .putShort((short) 0)
                .putInt(0)
                .putInt(BoltFormat.MAGIC)
                .putInt(BoltFormat.VERSION)
                .putInt(PAGE_BYTES)
                .putInt(0)
                .putLong(root)
                .putLong(0)
                .putLong(META_PAGES) // the free list follows
                .putLong(pages)
                .putLong(page); // the transaction
        meta.putLong(BoltFormat.checksum(meta));
        if (page == 0) {
            System.arraycopy(firstPageEnd, 0, bytes, PAGE_BYTES - firstPageEnd.length, firstPageEnd.length);
        }
        return bytes;
    }
}
