package io.raftkv.server.store.rocksdb;

import io.raftkv.raft.internal.storage.CurrentFile;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.server.store.DamagedStoreException;
import io.raftkv.server.store.ReadView;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads the store of a server that is not running. Changes nothing, and needs no right to write. */
public final class StoppedStore {

    private StoppedStore() {}

    /**
     * Verifies the checksums of all data, and then reads from it.
     *
     * @return the result of {@code reader}, or null if the directory has no current state
     * @throws StorageException if the store is damaged
     */
    public static <T> @Nullable T read(Path root, Function<ReadView, T> reader) throws IOException {
        var file = root.resolve(CurrentFile.NAME);
        if (Files.notExists(file)) {
            return null;
        }
        var current = CurrentFile.parse(
                Files.readString(file, StandardCharsets.ISO_8859_1), root.toString(), DamagedStoreException::new);
        var database = RocksDatabase.openReadOnly(root.resolve(Long.toString(current.number())));
        try (var view = database.view()) {
            database.verifyChecksums();
            return reader.apply(view);
        } finally {
            database.release();
        }
    }
}
