package io.raftkv.raft.internal.storage;

import io.raftkv.raft.storage.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * A block with a type and a checksum. The identity file, each slot of the vote file and the header of a segment are
 * such blocks.
 *
 * <pre>
 * magic u64 | format version u32 | crc32c u32 | content
 * </pre>
 *
 * The content is mostly values of 8 bytes each, then zeros up to a fixed size. The checksum covers everything except
 * itself. This layout is the same in every format version, so each release can distinguish a newer format from a
 * damaged file.
 */
public final class CheckedBlock {
    private static final int VERSION_AT = 8;
    private static final int CRC_AT = 12;
    public static final int CONTENT_AT = 16;

    private CheckedBlock() {}

    /** A block of {@code sizeInBytes} with these values, ready to be written. */
    public static ByteBuffer of(FileFormat format, int sizeInBytes, long... values) {
        var block = ByteBuffer.allocate(sizeInBytes);
        block.putLong(format.magic()).putInt(format.version()).putInt(0);
        for (long value : values) {
            block.putLong(value);
        }
        block.putInt(CRC_AT, checksum(block));
        return block.clear();
    }

    /** The first bytes of a block that continues with the remaining bytes of {@code content}, ready to be written. */
    static ByteBuffer headOf(FileFormat format, ByteBuffer content) {
        var crc = beginChecksum(format);
        crc.update(content.duplicate());
        return headOf(format, crc);
    }

    /** The same for content that was added to the result of {@link #beginChecksum}. */
    static ByteBuffer headOf(FileFormat format, CRC32C crc) {
        return ByteBuffer.allocate(CONTENT_AT)
                .putLong(format.magic())
                .putInt(format.version())
                .putInt((int) crc.getValue())
                .flip();
    }

    /** The checksum of a block without its content. */
    static CRC32C beginChecksum(FileFormat format) {
        var crc = new CRC32C();
        crc.update(headOf(format, crc).limit(CRC_AT));
        return crc;
    }

    /** Reads a block of any size, and returns false if it is damaged. Throws like {@link #values}. */
    static boolean isIntact(InputStream block, FileFormat format, String where) throws IOException {
        var head = ByteBuffer.wrap(block.readNBytes(CONTENT_AT));
        if (head.limit() < CONTENT_AT || head.getLong(0) != format.magic()) {
            return false;
        }
        var crc = new CRC32C();
        crc.update(head.slice(0, CRC_AT));
        block.transferTo(new CheckedOutputStream(OutputStream.nullOutputStream(), crc));
        if (storedChecksum(head) != (int) crc.getValue()) {
            return false;
        }
        requireKnownVersion(head, format, where);
        return true;
    }

    /**
     * The values of a block that was read into {@code block}, from 0 to its limit; {@code null} if it is damaged.
     *
     * @param count number of values in the block
     * @param where names the file, for messages
     * @throws StorageException if the block is intact but has a later format version than this release knows
     */
    public static long @Nullable [] values(ByteBuffer block, FileFormat format, int count, String where) {
        var content = content(block, format, where);
        if (content == null || content.remaining() < count * Long.BYTES) {
            return null;
        }
        var values = new long[count];
        for (int i = 0; i < count; i++) {
            values[i] = content.getLong();
        }
        return values;
    }

    /** The content of a block, including the zeros up to its fixed size; otherwise like {@link #values}. */
    static @Nullable ByteBuffer content(ByteBuffer block, FileFormat format, String where) {
        int size = block.limit();
        if (size < CONTENT_AT || block.getLong(0) != format.magic() || block.getInt(CRC_AT) != checksum(block)) {
            return null;
        }
        requireKnownVersion(block, format, where);
        return block.slice(CONTENT_AT, size - CONTENT_AT);
    }

    private static void requireKnownVersion(ByteBuffer block, FileFormat format, String where) {
        if (versionOf(block) > format.version()) {
            throw new StorageException.Inaccessible(
                    where + " has format version " + versionOf(block) + ", but this release knows only versions up to "
                            + format.version() + ". Start the release that wrote it, or a later one");
        }
    }

    /** The format version of an intact block. */
    static int versionOf(ByteBuffer block) {
        return block.getInt(VERSION_AT);
    }

    /** The checksum stored in the block. */
    static int storedChecksum(ByteBuffer block) {
        return block.getInt(CRC_AT);
    }

    private static int checksum(ByteBuffer block) {
        return checksum(block.slice(0, CRC_AT), block.slice(CONTENT_AT, block.limit() - CONTENT_AT));
    }

    private static int checksum(ByteBuffer head, ByteBuffer content) {
        var crc = new CRC32C();
        crc.update(head);
        crc.update(content);
        return (int) crc.getValue();
    }
}
