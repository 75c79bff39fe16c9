package io.raftkv.server.store.rocksdb;

import io.raftkv.server.store.DamagedStoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An empty file that tells the next start that RocksDB has found damage. A start does not read all files, so without the mark
 * the server would count as healthy until it reads the same place again. The mark proves nothing, and needs no fsync.
 */
final class DamageMark {
    private static final Logger LOG = LoggerFactory.getLogger(DamageMark.class);
    private static final String NAME = "DAMAGE-SUSPECTED";

    private DamageMark() {}

    /**
     * Reads all files if the database has the mark. From then on, marks it before the listener stops the server.
     *
     * @throws DamagedStoreException if it has the mark and is damaged
     */
    static void watch(RocksDatabase database, DamageListener listener) {
        Path mark = database.directory().resolve(NAME);
        if (Files.exists(mark)) {
            LOG.info(
                    "checking all files of the store, because the last run found damage directory={}",
                    database.directory());
            database.verifyChecksums();
            try {
                Files.delete(mark);
            } catch (IOException e) {
                throw StoreDirectory.failed(database.directory(), "be opened", e);
            }
        }
        database.onDamage(damage -> {
            if (!listener.isReplaceable().getAsBoolean()) {
                return;
            }
            try {
                Files.write(mark, new byte[0]);
            } catch (IOException e) {
                damage.addSuppressed(e);
            }
            listener.stop().accept(damage);
        });
    }
}
