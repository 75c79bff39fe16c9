package io.raftkv.benchmarks.micro;

import io.raftkv.server.store.rocksdb.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A directory below that of the system property {@code raftkv.benchmark.dir}. The system's temporary directory is not
 * used, because it may not be on a disk. Deleted when closed.
 */
record ScratchDirectory(Path path) implements AutoCloseable {

    static ScratchDirectory create(String name) throws IOException {
        Path parent = Path.of(System.getProperty("raftkv.benchmark.dir", "")).toAbsolutePath();
        return new ScratchDirectory(Files.createTempDirectory(parent, name + "-"));
    }

    @Override
    public void close() throws IOException {
        DirectoryTree.delete(path);
    }
}
