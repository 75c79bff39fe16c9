package io.raftkv.raft.internal.storage;

import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Creates a file atomically: after a power failure it either has its complete content or does not exist. The content is
 * written to a temporary file and fsynced. Only then is the file renamed, and its directory fsynced. So a file that
 * cannot be read under its final name has been damaged, never merely interrupted. And its content was on the disk, not
 * only in the page cache, before any reader could see it.
 */
public final class NewFile {
    private static final String TEMPORARY_SUFFIX = ".tmp";

    private final Disk disk;
    private final String directory;
    private final String path;
    private final DiskFile file;

    /** Starts to write {@code directory/name}. Replaces the remains of an interrupted attempt. */
    NewFile(Disk disk, String directory, String name) throws IOException {
        this.disk = disk;
        this.directory = directory;
        path = directory.isEmpty() ? name : directory + "/" + name;
        disk.delete(path + TEMPORARY_SUFFIX);
        file = disk.create(path + TEMPORARY_SUFFIX);
    }

    /** Creates or replaces {@code directory/name} with this content; durable on return. */
    public static void write(Disk disk, String directory, String name, ByteBuffer... content) throws IOException {
        var newFile = new NewFile(disk, directory, name);
        try (var file = newFile.file) {
            file.write(content, 0);
            newFile.publish();
        }
    }

    /** The file, which the caller must write and close. It may stay open after {@link #publish}. */
    DiskFile file() {
        return file;
    }

    /** Gives the file its final name, replacing any other file; content and name are durable on return. */
    void publish() throws IOException {
        file.force();
        disk.rename(path + TEMPORARY_SUFFIX, path);
        disk.forceDirectory(directory);
    }

    /** Closes and deletes the file instead of publishing it. */
    void discard() throws IOException {
        file.close();
        disk.delete(path + TEMPORARY_SUFFIX);
    }

    /** Deletes the remains of interrupted attempts. */
    public static void deleteLeftovers(Disk disk, String directory) throws IOException {
        for (String name : disk.list(directory)) {
            if (name.endsWith(TEMPORARY_SUFFIX)) {
                disk.delete(directory + "/" + name);
            }
        }
    }
}
