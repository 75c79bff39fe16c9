package io.raftkv.raft.internal.storage;

import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The file that names the owner of a data directory. The first start writes it last, so if it exists, all other files
 * were written too.
 *
 * <p>Every start reads it first. Its format version is raised whenever that of any other file is. So an earlier release
 * stops here with a message about the version, instead of reporting some other file as damaged.
 */
public final class IdentityFile {
    public static final String PATH = "identity";

    /** The format version of the directories that this release writes. */
    static final int VERSION = 2;

    private static final FileFormat FORMAT = new FileFormat(0x7261_6674_6b76_2d69L, VERSION); // "raftkv-i"
    private static final int SIZE_BYTES = 64;

    private IdentityFile() {}

    /** Creates or replaces the file; durable on return. */
    static void write(Disk disk, Identity identity) throws IOException {
        NewFile.write(disk, "", PATH, CheckedBlock.of(FORMAT, SIZE_BYTES, identity.clusterId(), identity.serverId()));
    }

    /**
     * Reads the file.
     *
     * @return the format version of the directory
     * @throws StorageException if the directory does not belong to {@code expected}, or has a later format than this
     *     release knows
     */
    static int check(Disk disk, Identity expected) throws IOException {
        var block = ByteBuffer.allocate(SIZE_BYTES);
        requireSame(read(disk, block), expected, "data directory " + disk.describe());
        return CheckedBlock.versionOf(block);
    }

    /** The owner that the file names. */
    public static Identity read(Disk disk) throws IOException {
        return read(disk, ByteBuffer.allocate(SIZE_BYTES));
    }

    private static Identity read(Disk disk, ByteBuffer block) throws IOException {
        try (var file = disk.open(PATH)) {
            file.read(block, 0);
        }
        String where = "file " + PATH + " in data directory " + disk.describe();
        long[] ids = CheckedBlock.values(block.flip(), FORMAT, 2, where);
        if (ids == null) {
            throw StorageException.lostData(
                    where + " is damaged, so the server cannot tell which member this data belongs to");
        }
        return owner(ids[0], ids[1], where);
    }

    private static Identity owner(long clusterId, long serverId, String where) {
        try {
            return new Identity(clusterId, serverId);
        } catch (IllegalArgumentException e) {
            throw new StorageException(where + " cannot be read: " + e.getMessage(), e);
        }
    }

    /** Throws {@link StorageException} unless the ids that a file contains are those of {@code expected}. */
    public static void requireOwner(long clusterId, long serverId, Identity expected, String where) {
        requireSame(owner(clusterId, serverId, where), expected, where);
    }

    /** @throws StorageException if {@code found}, the owner of {@code what}, is not {@code expected} */
    private static void requireSame(Identity found, Identity expected, String what) {
        if (!found.equals(expected)) {
            throw new StorageException(what + " belongs to " + found + ", not to " + expected
                    + ". Check the directory, and which member of which cluster this server was started as");
        }
    }
}
