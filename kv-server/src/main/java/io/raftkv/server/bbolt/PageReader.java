package io.raftkv.server.bbolt;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A page of a file, or one inside a value. Checks everything that it reads, and trusts no size. A page with overflow may
 * be large; then only its beginning is in memory.
 */
final class PageReader {
    private static final int MAX_BYTES_AT_ONCE = 64 << 10;

    private final String name;
    private final byte[] beginning;
    private final long size;
    private final @Nullable FileChannel file;
    private final long position;
    private final ByteBuffer numbers;

    private PageReader(String name, byte[] beginning, long size, @Nullable FileChannel file, long position)
            throws DamagedFileException {
        this.name = name;
        this.beginning = beginning;
        this.size = size;
        this.file = file;
        this.position = position;
        this.numbers = BoltFormat.wrap(beginning);
        if (beginning.length < BoltFormat.HEADER_BYTES) {
            throw damaged("it is too short");
        }
    }

    /** Reads a page that lies completely within the pages in use. */
    static PageReader read(FileChannel file, Meta meta, long id) throws IOException {
        long position = id * meta.pageBytes();
        var beginning = new byte[meta.pageBytes()];
        readFully(file, position, beginning);
        long overflow = Integer.toUnsignedLong(BoltFormat.wrap(beginning).getInt(12));
        var page = new PageReader("page " + id, beginning, (overflow + 1) * meta.pageBytes(), file, position);
        if (page.numbers.getLong(0) != id) {
            throw page.damaged("it has the number " + Long.toUnsignedString(page.numbers.getLong(0)));
        }
        if (overflow >= meta.pages() - id) {
            throw page.damaged("it ends after the last page");
        }
        if (overflow == 0 || page.size > MAX_BYTES_AT_ONCE) {
            return page;
        }
        var whole = new byte[(int) page.size];
        readFully(file, position, whole);
        return new PageReader(page.name, whole, page.size, file, position);
    }

    /** The page inside the value of a small bucket. */
    static PageReader inline(String bucket, byte[] value) throws DamagedFileException {
        byte[] page = Arrays.copyOfRange(value, BoltFormat.BUCKET_BYTES, value.length);
        return new PageReader("the page of bucket " + bucket, page, page.length, null, 0);
    }

    /** The number of pages that this one occupies. */
    int pages(int pageBytes) {
        return Math.toIntExact(size / pageBytes);
    }

    boolean isBranch() throws DamagedFileException {
        int type = numbers.getShort(8);
        if (type != BoltFormat.BRANCH && type != BoltFormat.LEAF) {
            throw damaged("it has type " + type + ", and is not part of a tree");
        }
        return type == BoltFormat.BRANCH;
    }

    int count() throws DamagedFileException {
        int count = Short.toUnsignedInt(numbers.getShort(10));
        if (elementAt(count) > size) {
            throw damaged("it cannot contain " + count + " elements");
        }
        return count;
    }

    long child(int element) throws IOException {
        return element(element).getLong(8);
    }

    boolean isBucket(int element) throws IOException {
        return (element(element).getInt(0) & BoltFormat.IS_BUCKET) != 0;
    }

    /** The key of a leaf element. */
    byte[] key(int element, int maxBytes) throws IOException {
        var fields = element(element);
        return part(element, Integer.toUnsignedLong(fields.getInt(4)), fields.getInt(8), maxBytes);
    }

    /** The value of a leaf element. */
    byte[] value(int element, int maxBytes) throws IOException {
        var fields = element(element);
        long at = Integer.toUnsignedLong(fields.getInt(4)) + Integer.toUnsignedLong(fields.getInt(8));
        return part(element, at, fields.getInt(12), maxBytes);
    }

    private byte[] part(int element, long offset, int unsignedLength, int maxBytes) throws IOException {
        long length = Integer.toUnsignedLong(unsignedLength);
        long at = elementAt(element) + offset;
        if (at + length > size) {
            throw damaged("entry " + element + " ends outside of it");
        }
        if (length > maxBytes) {
            throw damaged("entry " + element + " has " + length + " bytes, more than the possible " + maxBytes);
        }
        return bytes(at, Math.toIntExact(length));
    }

    private ByteBuffer element(int element) throws IOException {
        return BoltFormat.wrap(bytes(elementAt(element), BoltFormat.ELEMENT_BYTES));
    }

    private static long elementAt(int element) {
        return BoltFormat.HEADER_BYTES + (long) element * BoltFormat.ELEMENT_BYTES;
    }

    private byte[] bytes(long at, int length) throws IOException {
        if (at + length <= beginning.length) {
            return Arrays.copyOfRange(beginning, Math.toIntExact(at), Math.toIntExact(at + length));
        }
        if (file == null) {
            throw damaged("it is too short");
        }
        var read = new byte[length];
        readFully(file, position + at, read);
        return read;
    }

    DamagedFileException damaged(String reason) {
        return new DamagedFileException(name + " is damaged: " + reason);
    }

    static void readFully(FileChannel file, long position, byte[] into) throws IOException {
        var buffer = ByteBuffer.wrap(into);
        while (buffer.hasRemaining()) {
            if (file.read(buffer, position + buffer.position()) < 0) {
                throw new EOFException("the file ended while it was being read");
            }
        }
    }
}
