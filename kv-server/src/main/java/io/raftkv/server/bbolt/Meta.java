package io.raftkv.server.bbolt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.Nullable;

/**
 * What a meta page says about the file.
 *
 * @param pages the number of pages in use, including the meta pages
 * @param transaction the last transaction that this page knows
 */
record Meta(int pageBytes, long root, long pages, long transaction) {
    private static final int MIN_PAGE_BYTES = 512;
    private static final int MAX_PAGE_BYTES = 1 << 20;

    private static final int MAGIC_AT = BoltFormat.HEADER_BYTES;
    private static final int VERSION_AT = MAGIC_AT + 4;
    private static final int PAGE_SIZE_AT = MAGIC_AT + 8;
    private static final int ROOT_AT = MAGIC_AT + 16;
    private static final int PAGES_AT = MAGIC_AT + 40;
    private static final int TRANSACTION_AT = MAGIC_AT + 48;
    private static final int CHECKSUM_AT = MAGIC_AT + 56;

    /**
     * Finds the valid meta page with the latest transaction. The first one may be damaged, so the second one is looked
     * for at every possible page size.
     */
    static Meta read(FileChannel file, long length) throws IOException {
        var newest = readAt(file, 0, length);
        for (int pageBytes = MIN_PAGE_BYTES; pageBytes <= MAX_PAGE_BYTES; pageBytes *= 2) {
            var other = readAt(file, pageBytes, length);
            if (other != null
                    && other.pageBytes() == pageBytes
                    && (newest == null || other.transaction() > newest.transaction())) {
                newest = other;
            }
        }
        if (newest == null) {
            throw new DamagedFileException("it is not a database of etcd, or its first pages are damaged");
        }
        return newest;
    }

    private static @Nullable Meta readAt(FileChannel file, long position, long length) throws IOException {
        if (position + BoltFormat.HEADER_BYTES + BoltFormat.META_BYTES > length) {
            return null;
        }
        var bytes = new byte[BoltFormat.HEADER_BYTES + BoltFormat.META_BYTES];
        PageReader.readFully(file, position, bytes);
        return parse(BoltFormat.wrap(bytes));
    }

    private static @Nullable Meta parse(ByteBuffer page) {
        int pageBytes = page.getInt(PAGE_SIZE_AT);
        boolean isValid = page.getInt(MAGIC_AT) == BoltFormat.MAGIC
                && page.getInt(VERSION_AT) == BoltFormat.VERSION
                && page.getLong(CHECKSUM_AT) == BoltFormat.checksum(page)
                && Integer.bitCount(pageBytes) == 1
                && pageBytes >= MIN_PAGE_BYTES
                && pageBytes <= MAX_PAGE_BYTES;
        return isValid
                ? new Meta(pageBytes, page.getLong(ROOT_AT), page.getLong(PAGES_AT), page.getLong(TRANSACTION_AT))
                : null;
    }
}
