package io.raftkv.server.mvcc;

import static io.raftkv.server.mvcc.Requests.everything;
import static io.raftkv.server.mvcc.Requests.get;
import static io.raftkv.server.mvcc.Requests.pair;
import static io.raftkv.server.mvcc.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.server.state.MvccStore;
import io.raftkv.server.store.memory.MemoryStore;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;

/** Reads after a batch or a snapshot has reached the store, but before the writer has finished. */
class ReadsDuringChangesTest {
    private final MemoryStore memory = new MemoryStore();
    private final MvccStore store = new MvccStore(InterceptedStore.after(memory, this::readAfterChange));
    private Callable<?> inBetween = () -> "nothing";
    private int times;

    @Test
    void noRevisionGoesBackWhileABatchBecomesVisible() throws KvException {
        write(1, "a", "1");
        inBetween = () -> {
            long seen = store.range(everything().build()).getHeader().getRevision();
            assertThat(store.range(get("a").build()).getHeader().getRevision()).isGreaterThanOrEqualTo(seen);
            return "read";
        };
        write(2, "b", "1");
        assertThat(times).isEqualTo(1);
    }

    @Test
    void noValueGoesBackWhileASnapshotIsInstalled() throws KvException {
        write(1, "a", "old");
        var leader = new TestStore();
        leader.put("a", "old");
        leader.put("a", "new");
        try (var snapshot = leader.store.snapshot(7)) {
            Transfer.all(snapshot, memory, 1_000);
            inBetween = () -> {
                assertThat(store.range(everything().build()).getKvsList()).containsExactly(pair("a", "new", 2, 3, 2));
                assertThat(store.range(get("a").build()).getKvsList()).containsExactly(pair("a", "new", 2, 3, 2));
                return "read";
            };
            store.install(snapshot.manifest().lastIncludedIndex());
        }
        assertThat(times).isEqualTo(1);
    }

    private void write(long index, String key, String value) throws KvException {
        try (var batch = store.newBatch()) {
            batch.put(put(key, value).build());
            batch.commit(index);
        }
    }

    /** Runs a read as soon as something was committed or installed. */
    private void readAfterChange(String method) throws Exception {
        if (method.equals("commit") || method.equals("install")) {
            times += inBetween.call().equals("read") ? 1 : 0;
        }
    }
}
