package io.raftkv.jepsen.sim.internal;

import io.raftkv.client.proto.etcdserverpb.DeleteRangeRequest;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeResponse;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.PutResponse;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.TxnResponse;
import io.raftkv.jepsen.workload.Store;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.mvcc.RequestChecker;
import io.raftkv.server.state.KvResult;
import io.raftkv.server.state.MvccStore;
import java.util.concurrent.CompletableFuture;

/**
 * A bare key-value store on a {@link io.raftkv.raft.host.RaftHost}, for programs that place their groups themselves. It has
 * keys and transactions, but no services. Simulated servers open a whole {@link io.raftkv.server.replica.Replica} instead.
 */
public final class HostedStore implements Store {

    private static final int MAX_TXN_OPERATIONS = 128;

    private final RaftNode<KvResult> node;
    private final MvccStore data;
    private final ReplicatedStore replicated;

    /** The replica of a node whose state machine has {@code data}. */
    public HostedStore(RaftNode<KvResult> node, MvccStore data) {
        this.node = node;
        this.data = data;
        this.replicated = new ReplicatedStore(node, data, new RequestChecker(MAX_TXN_OPERATIONS), 4096, Runnable::run);
    }

    /** Its node. */
    public RaftNode<KvResult> node() {
        return node;
    }

    /** What it has applied. */
    public MvccStore data() {
        return data;
    }

    @Override
    public CompletableFuture<RangeResponse> range(RangeRequest request) {
        return Refusals.told(replicated.range(request));
    }

    @Override
    public CompletableFuture<PutResponse> put(PutRequest request) {
        return Refusals.told(replicated.put(request));
    }

    @Override
    public CompletableFuture<DeleteRangeResponse> deleteRange(DeleteRangeRequest request) {
        return Refusals.told(replicated.deleteRange(request));
    }

    @Override
    public CompletableFuture<TxnResponse> txn(TxnRequest request) {
        return Refusals.told(replicated.txn(request));
    }
}
