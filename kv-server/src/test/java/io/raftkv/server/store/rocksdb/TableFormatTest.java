package io.raftkv.server.store.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.server.store.BigEndian;
import io.raftkv.server.store.Space;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/** During a rolling upgrade, members with RocksDB 10 receive our tables in snapshots. */
class TableFormatTest {
    @Test
    void indexOfConsecutiveRevisionsHasNoMarkThatEarlierReleasesRefuse(@TempDir Path directory)
            throws RocksDBException {
        try (RegionStore store = RocksStore.open(directory)) {
            try (var transaction = store.begin()) {
                for (int revision = 1; revision <= 2_000; revision++) {
                    transaction.put(Space.REVISIONS, BigEndian.of(revision), new byte[1_000]);
                }
                transaction.commit();
            }
            store.flush();

            var database = store.live.peek().database();
            assertThat(database.db()
                            .getMapProperty(database.family(Space.REVISIONS), "rocksdb.aggregated-table-properties"))
                    .containsEntry("num_entries", "2000")
                    .containsEntry("num_uniform_blocks", "0");
        }
    }
}
