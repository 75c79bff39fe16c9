package io.raftkv.server.state;

import static io.raftkv.server.mvcc.Requests.delete;
import static io.raftkv.server.mvcc.Requests.everything;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.server.mvcc.EtcdEvent.MalformedEventException;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.mvcc.TestStore;
import io.raftkv.server.store.Space;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Stores that an etcd can have saved, but no server of ours. */
class RestoredStoreTest {
    private final TestStore original = new TestStore();
    private final TestStore restored = new TestStore();

    private void restore(long finishedCompaction, long compactedRevision) throws IOException, KvException {
        try (var frozen = original.store.freeze();
                var store = new RestoredStore(restored.memory, finishedCompaction)) {
            frozen.forEachEvent((key, size, value) -> {
                try {
                    store.add(key, value.get());
                } catch (MalformedEventException e) {
                    throw new IOException(e);
                }
            });
            store.finish(compactedRevision, 1);
        }
        restored.store = new MvccStore(restored.memory);
    }

    @Test
    void aCompactionThatWasInterruptedIsFinished() throws IOException, KvException {
        for (int i = 0; i < 3_000; i++) {
            original.put("k" + i % 7, "v" + i);
            if (i % 5 == 0) {
                original.delete(delete("k" + i % 3));
            }
        }
        long revision = original.revision() - 100;
        restore(0, revision);
        original.compact(revision);
        assertThat(restored.store.hash(0)).isEqualTo(original.store.hash(0));

        original.finishCompaction();
        restored.finishCompaction();
        assertThat(restored.store.hash(0)).isEqualTo(original.store.hash(0));
        assertThat(restored.entries(Space.KEYS)).isEqualTo(original.entries(Space.KEYS));
        assertThat(restored.entries(Space.REVISIONS)).isEqualTo(original.entries(Space.REVISIONS));
    }

    /** Versions 3.4.33, 3.5.15 and earlier delete it, so the last event may be older than the store's revision. */
    @Test
    void theDeletionAtTheCompactedRevisionMayBeMissing() throws IOException, KvException {
        original.put("a", "1");
        restore(3, 3);

        assertThat(restored.revision()).isEqualTo(3);
        assertThat(restored.range(everything()).getCount()).isEqualTo(1);
        assertThat(restored.put("b", "1").getHeader().getRevision()).isEqualTo(4);
        restored.compact(4);
        restored.finishCompaction();
        assertThat(restored.entries(Space.KEYS)).isEqualTo(2);
    }
}
