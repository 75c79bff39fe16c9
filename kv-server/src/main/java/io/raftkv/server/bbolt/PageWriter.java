package io.raftkv.server.bbolt;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes pages one after the other. Without an output it only counts them. */
final class PageWriter {
    private final @Nullable OutputStream output;
    private long next;

    PageWriter(@Nullable OutputStream output, long first) {
        this.output = output;
        this.next = first;
    }

    /** The id of the next page. */
    long next() {
        return next;
    }

    /** Whether pages are written, and so values are needed. */
    boolean needsValues() {
        return output != null;
    }

    /** Writes a free list without any free pages. */
    void writeFreeList() throws IOException {
        write(BoltFormat.FREE_LIST, List.of());
    }

    /** Writes a page with these elements, and returns its id. */
    long write(int type, List<Element> elements) throws IOException {
        long id = next;
        long size = BoltFormat.HEADER_BYTES
                + elements.stream().mapToLong(Element::sizeInBytes).sum();
        long pages = Math.ceilDiv(size, BoltFile.PAGE_BYTES);
        next += pages;
        if (output != null) {
            write(output, id, type, pages, elements);
            output.write(new byte[Math.toIntExact(pages * BoltFile.PAGE_BYTES - size)]);
        }
        return id;
    }

    /** Writes keys and values directly, because a value may be large. */
    private static void write(OutputStream output, long id, int type, long pages, List<Element> elements)
            throws IOException {
        output.write(table(id, type, pages, elements));
        for (var element : elements) {
            output.write(element.key());
            if (element.value() != null) {
                output.write(element.value());
            }
        }
    }

    /** The header of a page, and the fields of its elements. */
    private static byte[] table(long id, int type, long pages, List<Element> elements) {
        var bytes = new byte[BoltFormat.HEADER_BYTES + elements.size() * BoltFormat.ELEMENT_BYTES];
        var table = BoltFormat.wrap(bytes)
                .putLong(id)
                .putShort((short) type)
                .putShort((short) elements.size())
                .putInt((int) (pages - 1));
        int at = bytes.length;
        for (var element : elements) {
            int position = at - table.position();
            if (type == BoltFormat.BRANCH) {
                table.putInt(position).putInt(element.key().length).putLong(element.child());
            } else {
                table.putInt(element.flags())
                        .putInt(position)
                        .putInt(element.key().length)
                        .putInt(element.valueBytes());
            }
            at += element.key().length + element.valueBytes();
        }
        return bytes;
    }
}
