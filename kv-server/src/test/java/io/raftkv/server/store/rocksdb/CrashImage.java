package io.raftkv.server.store.rocksdb;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rocksdb.RocksDBException;

/** Copies the files of a running store as a crash would leave them. */
public final class CrashImage {
    private CrashImage() {}

    /** Copies the directory of a running store to a new one. */
    public static void copy(RocksStore running, Path directory, Path to) {
        copy(running.live(), directory, to);
    }

    static void copy(RocksDatabase running, Path directory, Path to) {
        try {
            // Pausing makes the copy consistent, because no file is created or deleted meanwhile.
            running.db().pauseBackgroundWork();
            try {
                copyFiles(directory, to);
            } finally {
                running.db().continueBackgroundWork();
            }
        } catch (RocksDBException e) {
            throw new AssertionError(e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Copies the directory of a store that is not being changed, or of parts of one. */
    public static void copyFiles(Path directory, Path to) throws IOException {
        try (var all = Files.walk(directory)) {
            for (Path from : all.toList()) {
                if (!from.endsWith("LOCK")) {
                    Files.copy(from, to.resolve(directory.relativize(from)));
                }
            }
        }
    }
}
