package io.raftkv.server.mvcc;

import io.raftkv.client.proto.etcdserverpb.CompactionResponse;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeRequest;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeResponse;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.PutResponse;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.TxnResponse;
import io.raftkv.server.state.ApplyBatch;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.store.Space;
import io.raftkv.server.store.memory.MemoryStore;

/** A store in memory that applies each request as a separate batch. */
public final class TestStore {
    public final MemoryStore memory = new MemoryStore();
    public MvccStore store = new MvccStore(memory);

    public PutResponse put(String key, String value) throws KvException {
        return put(Requests.put(key, value));
    }

    public PutResponse put(PutRequest.Builder request) throws KvException {
        return apply(batch -> batch.put(request.build()));
    }

    public DeleteRangeResponse delete(DeleteRangeRequest.Builder request) throws KvException {
        return apply(batch -> batch.deleteRange(request.build()));
    }

    TxnResponse txn(TxnRequest.Builder request) throws KvException {
        return apply(batch -> batch.txn(request.build()));
    }

    public CompactionResponse compact(long revision) throws KvException {
        return apply(batch -> batch.compact(Requests.compaction(revision)));
    }

    public RangeResponse range(RangeRequest.Builder request) throws KvException {
        return store.range(request.build());
    }

    public long revision() {
        return store.state().revision();
    }

    /** Frees all obsolete versions. */
    public void finishCompaction() {
        finish(store.compaction());
    }

    public static void finish(Compaction compaction) {
        boolean more;
        do {
            more = compaction.step();
        } while (more);
    }

    /** Restores the state of the last flush. */
    void crash() {
        memory.crash();
        store = new MvccStore(memory);
    }

    public int entries(Space space) {
        int count = 0;
        try (var view = memory.view();
                var cursor = view.cursor(space)) {
            for (boolean found = cursor.seekToFirst(); found; found = cursor.next()) {
                count++;
            }
        }
        return count;
    }

    private <T> T apply(Application<T> application) throws KvException {
        try (var batch = store.newBatch()) {
            try {
                return application.to(batch);
            } finally {
                batch.commit(store.state().appliedIndex() + 1);
            }
        }
    }

    @FunctionalInterface
    private interface Application<T> {
        T to(ApplyBatch batch) throws KvException;
    }
}
