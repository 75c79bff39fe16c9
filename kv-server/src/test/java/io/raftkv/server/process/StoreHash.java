package io.raftkv.server.process;

import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.raftkv.client.Endpoint;
import io.raftkv.client.proto.etcdserverpb.HashKVRequest;
import io.raftkv.client.proto.etcdserverpb.HashKVResponse;
import io.raftkv.client.proto.etcdserverpb.MaintenanceGrpc;
import java.util.concurrent.TimeUnit;

/** Reads the hash of a member's store, to compare members. */
final class StoreHash {

    private StoreHash() {}

    /** The hash of a member's store at a revision. Waits until the member has reached it. */
    static HashKVResponse at(Endpoint endpoint, long revision) {
        var channel = NettyChannelBuilder.forAddress(endpoint.host(), endpoint.port())
                .usePlaintext()
                .build();
        try {
            var request = HashKVRequest.newBuilder().setRevision(revision).build();
            return await("revision " + revision + " on " + endpoint)
                    .atMost(ServerProcess.TIMEOUT)
                    .ignoreExceptionsMatching(StoreHash::isFutureRevision)
                    .until(
                            () -> MaintenanceGrpc.newBlockingStub(channel)
                                    .withDeadlineAfter(ServerProcess.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                                    .hashKV(request),
                            // early versions hash the latest revision that they have instead of refusing
                            hash -> hash.getHashRevision() == revision);
        } finally {
            channel.shutdownNow();
        }
    }

    private static boolean isFutureRevision(Throwable failure) {
        return Status.fromThrowable(failure).getCode() == Status.Code.OUT_OF_RANGE;
    }
}
