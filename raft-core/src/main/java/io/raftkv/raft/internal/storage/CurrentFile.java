package io.raftkv.raft.internal.storage;

import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * The file {@value #NAME}, which names the directory with the current state. Replacing this file atomically replaces
 * the state.
 *
 * @param number the name of that directory
 * @param snapshotId the snapshot that the directory was created from, 0 for none
 */
public record CurrentFile(long number, long snapshotId) {
    public static final String NAME = "CURRENT";
    public static final String TEMPORARY_NAME = NAME + ".tmp";

    private static final int MAX_BYTES = 1024;
    private static final Pattern FORMAT =
            Pattern.compile("(directory (\\d{1,18})\nsnapshot ([0-9a-f]{16})\n)crc32c ([0-9a-f]{8})\n");

    /**
     * The pattern that all later formats must match. The current format, which is the first, has no line with a
     * version.
     */
    private static final Pattern LATER_FORMAT =
            Pattern.compile("(format (\\d{1,9})\n.*)crc32c ([0-9a-f]{8})\n", Pattern.DOTALL);

    /**
     * Reads the file; empty if it does not exist.
     *
     * @param damaged makes the exception for a damaged file from a sentence without advice
     * @throws StorageException if the format is newer than this version supports
     */
    public static Optional<CurrentFile> read(Disk disk, Function<String, StorageException> damaged) throws IOException {
        return disk.exists(NAME) ? Optional.of(parse(text(disk, NAME), disk.describe(), damaged)) : Optional.empty();
    }

    /** The content of a small file. */
    public static String text(Disk disk, String name) throws IOException {
        var bytes = ByteBuffer.allocate(MAX_BYTES);
        try (var file = disk.open(name)) {
            file.read(bytes, 0);
        }
        return StandardCharsets.US_ASCII.decode(bytes.flip()).toString();
    }

    /**
     * Like {@link #read}, for the content of the file.
     *
     * @param store the directory of the store, for messages
     */
    public static CurrentFile parse(String text, String store, Function<String, StorageException> damaged) {
        refuseLaterFormat(NAME, text, store);
        var fields = FORMAT.matcher(text);
        if (!fields.matches() || !checksum(fields.group(1)).equals(fields.group(4))) {
            throw damaged.apply("file " + NAME + " of the store in " + store
                    + " is damaged, so it is unknown which directory contains the state");
        }
        return new CurrentFile(Long.parseLong(fields.group(2)), HexFormat.fromHexDigitsToLong(fields.group(3)));
    }

    /** Throws if the text of a file is intact and begins with a format version. */
    public static void refuseLaterFormat(String name, String text, String store) {
        var later = LATER_FORMAT.matcher(text);
        if (later.matches() && checksum(later.group(1)).equals(later.group(3))) {
            throw new StorageException.Inaccessible("file " + name + " of the store in " + store
                    + " has format version "
                    + later.group(2) + ", but this release knows only version 1: start the release that wrote it, or a"
                    + " later one");
        }
    }

    /** Replaces the file durably. A crash leaves either the old or the new content. */
    public void write(Disk disk) throws IOException {
        String fields = "directory " + number + "\nsnapshot " + HexFormat.of().toHexDigits(snapshotId) + "\n";
        replace(disk, NAME, fields);
    }

    /** Replaces a file durably and atomically by one with these fields and a checksum. */
    public static void replace(Disk disk, String name, String fields) throws IOException {
        disk.delete(TEMPORARY_NAME);
        try (var file = disk.create(TEMPORARY_NAME)) {
            file.write(new ByteBuffer[] {StandardCharsets.US_ASCII.encode(withChecksum(fields))}, 0);
            file.force();
        }
        disk.rename(TEMPORARY_NAME, name);
        disk.forceDirectory("");
    }

    /** A complete file with these fields and a checksum. */
    public static String withChecksum(String fields) {
        return fields + "crc32c " + checksum(fields) + "\n";
    }

    private static String checksum(String fields) {
        var crc = new CRC32C();
        crc.update(fields.getBytes(StandardCharsets.US_ASCII));
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }
}
