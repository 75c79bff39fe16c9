package io.raftkv.server.store.rocksdb;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/** Deletes directories with all their contents. */
public final class DirectoryTree {
    private DirectoryTree() {}

    /** Deletes a directory or a file, if it exists. Links are deleted, not followed. */
    public static void delete(Path top) throws IOException {
        if (Files.isDirectory(top, LinkOption.NOFOLLOW_LINKS)) {
            try (var entries = Files.newDirectoryStream(top)) {
                for (Path entry : entries) {
                    delete(entry);
                }
            } catch (DirectoryIteratorException e) {
                throw new IOException(e.getMessage(), e);
            }
        }
        Files.deleteIfExists(top);
    }
}
