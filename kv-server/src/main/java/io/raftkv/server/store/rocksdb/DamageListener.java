package io.raftkv.server.store.rocksdb;

import io.raftkv.server.store.DamagedStoreException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * What happens when any call finds a wrong checksum. Both parts run on the thread of that call.
 *
 * @param isReplaceable whether the other voters, running or not, are a majority. If not, that call just fails, because whatever can still be
 *     read may be all that is left
 * @param stop ends the server, whose next start verifies all files
 */
public record DamageListener(BooleanSupplier isReplaceable, Consumer<DamagedStoreException> stop) {
    static final DamageListener NONE = new DamageListener(() -> false, damage -> {});
}
