package io.raftkv.server.store;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

/**
 * The contents of a store as one file, for snapshots. Equal contents give equal bytes. Writing and reading need memory
 * for one entry.
 *
 * <pre>
 * for each space, in the order of the enum: (key length u32 | value length u32 | key | value)* | FFFFFFFF
 * crc32c u32
 * </pre>
 */
public final class ContentsFile {
    private static final int END_OF_SPACE = -1;

    /** Receives the entries of a file. */
    @FunctionalInterface
    public interface Entries {
        /** Called for each entry, in the order of the file. */
        void put(Space space, byte[] key, byte[] value);
    }

    private ContentsFile() {}

    /** Writes all entries of a view, and leaves the stream open. */
    public static void write(ReadView view, OutputStream file) throws IOException {
        var crc = new CRC32C();
        var output = new DataOutputStream(new CheckedOutputStream(file, crc));
        for (Space space : Space.values()) {
            try (var cursor = view.cursor(space)) {
                for (boolean found = cursor.seekToFirst(); found; found = cursor.next()) {
                    byte[] key = cursor.key();
                    byte[] value = cursor.value();
                    output.writeInt(key.length);
                    output.writeInt(value.length);
                    output.write(key);
                    output.write(value);
                }
            }
            output.writeInt(END_OF_SPACE);
        }
        output.writeInt((int) crc.getValue());
    }

    /**
     * Reads a file to its end. The entries are valid only if this method returns.
     *
     * @throws DamagedStoreException if the file is malformed or does not match its checksum
     */
    public static void read(InputStream file, Entries entries) throws IOException {
        var crc = new CRC32C();
        var input = new DataInputStream(new CheckedInputStream(file, crc));
        try {
            for (Space space : Space.values()) {
                for (int keyLength = input.readInt(); keyLength != END_OF_SPACE; keyLength = input.readInt()) {
                    int valueLength = input.readInt();
                    entries.put(space, bytes(input, keyLength), bytes(input, valueLength));
                }
            }
            int expected = (int) crc.getValue();
            if (input.readInt() != expected || input.read() >= 0) {
                throw damaged("wrong checksum");
            }
        } catch (EOFException e) {
            throw damaged("it ends too early");
        }
    }

    /** Allocates only as much as the file really contains, whatever {@code length} says. */
    private static byte[] bytes(InputStream input, int length) throws IOException {
        if (length < 0) {
            throw damaged("an entry has a negative length");
        }
        byte[] bytes = input.readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException();
        }
        return bytes;
    }

    private static DamagedStoreException damaged(String how) {
        return new DamagedStoreException("a received snapshot is damaged: " + how);
    }
}
