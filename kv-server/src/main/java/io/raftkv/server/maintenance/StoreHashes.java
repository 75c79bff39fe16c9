package io.raftkv.server.maintenance;

import io.raftkv.client.proto.etcdserverpb.HashResponse;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.server.backup.EtcdDatabase;
import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.mvcc.KvHash;
import io.raftkv.server.state.MvccStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Computes the hashes of this member's store, one after the other. All methods return immediately, and are safe for use by any thread. */
public final class StoreHashes {
    private final RaftNode<?> node;
    private final ReplicatedStore replicated;
    private final MvccStore store;

    /** Completes when no hash is being computed. */
    private CompletableFuture<?> lastHash = CompletableFuture.completedFuture(null);

    public StoreHashes(RaftNode<?> node, ReplicatedStore replicated) {
        this.node = node;
        this.replicated = replicated;
        this.store = replicated.local();
    }

    /** The hash of this member's keys at a revision, 0 for the current one, for comparison with other members. */
    public CompletableFuture<KvHash> hash(long revision) {
        return afterOtherHashes(() -> store.hash(revision));
    }

    /**
     * The hash of this member's keys at a revision that another member has applied. Waits until this member has applied
     * it, too.
     */
    public CompletableFuture<KvHash> hashOnceApplied(long revision) {
        return store.state().revision() >= revision
                ? hash(revision)
                : node.read().thenCompose(index -> hash(revision));
    }

    /** The hash of all data of this member's store, for comparison with other members. */
    public CompletableFuture<HashResponse> hashOfEverything() {
        return afterOtherHashes(() -> {
            try (var frozen = store.freeze()) {
                return HashResponse.newBuilder()
                        .setHeader(store.header(frozen.state().revision()))
                        .setHash(new EtcdDatabase(frozen, 0, List.of()).hash())
                        .build();
            }
        });
    }

    /**
     * Computes only one hash at a time, because each reads the entire store, and several would leave no threads for other
     * reads.
     */
    private synchronized <T> CompletableFuture<T> afterOtherHashes(ReplicatedStore.Read<T> read) {
        var hash = lastHash.handle((before, failure) -> read).thenCompose(next -> replicated.scanNow(next));
        lastHash = hash;
        return hash;
    }
}
