package io.raftkv.server.process;

import com.google.protobuf.TextFormat;
import io.grpc.netty.NettyChannelBuilder;
import io.raftkv.client.Endpoint;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseGrpc;
import io.raftkv.client.proto.etcdserverpb.LeaseLeasesRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseRevokeRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseStatus;
import io.raftkv.client.proto.etcdserverpb.LeaseTimeToLiveRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseTimeToLiveResponse;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Calls a member about leases. */
final class LeaseCalls {

    private LeaseCalls() {}

    static void grant(Endpoint endpoint, long id, long seconds) {
        call(
                endpoint,
                leases -> leases.leaseGrant(
                        LeaseGrantRequest.newBuilder().setID(id).setTTL(seconds).build()));
    }

    static void revoke(Endpoint endpoint, long id) {
        call(
                endpoint,
                leases -> leases.leaseRevoke(
                        LeaseRevokeRequest.newBuilder().setID(id).build()));
    }

    /** A line for each lease, with all that does not change as time passes. */
    static List<String> describe(Endpoint endpoint) {
        return call(
                endpoint,
                leases -> leases.leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList().stream()
                        .map(LeaseStatus::getID)
                        .sorted()
                        .map(id -> line(leases.leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder()
                                .setID(id)
                                .setKeys(true)
                                .build())))
                        .toList());
    }

    private static String line(LeaseTimeToLiveResponse lease) {
        return "lease %x of %d s with keys %s"
                .formatted(
                        lease.getID(),
                        lease.getGrantedTTL(),
                        lease.getKeysList().stream()
                                .map(TextFormat::escapeBytes)
                                .toList());
    }

    private static <T> T call(Endpoint endpoint, Function<LeaseGrpc.LeaseBlockingStub, T> calls) {
        var channel = NettyChannelBuilder.forAddress(endpoint.host(), endpoint.port())
                .usePlaintext()
                .build();
        try {
            return calls.apply(LeaseGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(ServerProcess.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        } finally {
            channel.shutdownNow();
        }
    }
}
