package io.raftkv.server.api;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.raftkv.client.proto.etcdserverpb.SnapshotResponse;
import io.raftkv.client.proto.raftkv.BackupGrpc;
import io.raftkv.client.proto.raftkv.BackupRequest;
import io.raftkv.client.proto.raftkv.LogRequest;
import io.raftkv.client.proto.raftkv.LogResponse;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.server.api.admission.Responses;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The service {@code raftkv.Backup} of one replica. Its callers must be checked against the users of the first keyspace. */
public final class BackupService extends BackupGrpc.BackupImplBase {
    private static final long TIMEOUT_SECONDS = 30;

    private final RaftNode<?> node;
    private final MaintenanceService maintenance;
    private final MaintenanceService first;
    private final boolean copiesAuth;
    private final Supplier<Map<Long, Long>> nonces;

    /**
     * Serves a replica.
     *
     * @param first the service of the first keyspace, which may be {@code maintenance}
     * @param copiesAuth whether the keyspace begins with the users of the first one; a snapshot without them would be open to everyone when it is restored
     * @param nonces those of the cluster's bootstrap
     */
    public BackupService(
            RaftNode<?> node,
            MaintenanceService maintenance,
            MaintenanceService first,
            boolean copiesAuth,
            Supplier<Map<Long, Long>> nonces) {
        this.nonces = nonces;
        this.first = first;
        this.node = node;
        this.maintenance = maintenance;
        this.copiesAuth = copiesAuth;
    }

    @Override
    public void snapshot(BackupRequest request, StreamObserver<SnapshotResponse> observer) {
        if (node.status().lastLogIndex() == 0) {
            observer.onError(Status.UNAVAILABLE
                    .withDescription("this replica has not received any data yet")
                    .asRuntimeException());
        } else {
            maintenance.snapshot(request.getAllowStale(), copiesAuth, first, observer);
        }
    }

    @Override
    public void log(LogRequest request, StreamObserver<LogResponse> observer) {
        var status = node.status();
        long index = request.getIndex() == 0 ? status.lastLogIndex() : request.getIndex();
        Responses.send(
                node.readLog(Math.max(1, index), 0)
                        .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                        .exceptionallyCompose(late -> CompletableFuture.failedFuture(
                                new CancellationException("the node has stopped, or its disk hangs"))),
                entries -> LogResponse.newBuilder()
                        .setReplica(status.self())
                        .setLastIndex(status.lastLogIndex())
                        .setAppliedIndex(status.appliedIndex())
                        .setTerm(entries.isEmpty() ? 0 : entries.getFirst().term())
                        .setCorrupt(maintenance.isCorrupt())
                        .putAllNonces(nonces.get())
                        .build(),
                observer);
    }
}
