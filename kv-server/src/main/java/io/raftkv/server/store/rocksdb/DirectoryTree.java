package io.raftkv.server.store.rocksdb;

import io.raftkv.raft.internal.storage.DiskFiles;
import java.io.IOException;
import java.nio.file.Path;

/** Deletes directories with all their contents. */
public final class DirectoryTree {
    private DirectoryTree() {}

    /** Deletes a directory or a file, if it exists. Links are deleted, not followed. */
    public static void delete(Path top) throws IOException {
        DiskFiles.deleteTree(top);
    }
}
