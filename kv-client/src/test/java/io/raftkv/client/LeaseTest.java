package io.raftkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseGrpc;
import io.raftkv.client.proto.etcdserverpb.LeaseKeepAliveRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseKeepAliveResponse;
import io.raftkv.common.FreePorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(PatientAwaits.class)
class LeaseTest {
    private Server server;
    private KvClient client;

    @AfterEach
    void close() {
        client.close();
        server.shutdownNow();
    }

    @Test
    void refusedRenewalIsRepeatedUntilTheLeaseExpires() throws IOException {
        var lease = leaseWhoseRenewalsFailWith(Status.PERMISSION_DENIED.withDescription("not now"));

        await().until(lease::isLost);

        assertThat(lease.lossReason()).startsWith("its lease could not be renewed in time");
    }

    @Test
    void serverThatIsShortOfMemoryDoesNotEndTheLeaseEarly() throws IOException {
        var lease =
                leaseWhoseRenewalsFailWith(Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: too many requests"));

        await().until(lease::isLost);

        assertThat(lease.lossReason()).isEqualTo("its lease could not be renewed in time");
    }

    @Test
    void ttlIsRoundedUpWithoutOverflow() throws IOException {
        connect(Status.UNAVAILABLE);

        assertThat(client.leases().grant(Duration.ofMillis(1001)).ttl()).hasSeconds(2);
        assertThat(client.leases().grant(Duration.ofSeconds(2)).ttl()).hasSeconds(2);
        assertThat(client.leases().grant(ChronoUnit.FOREVER.getDuration()).ttl().toSeconds())
                .isEqualTo(Long.MAX_VALUE);
    }

    private Lease leaseWhoseRenewalsFailWith(Status failure) throws IOException {
        connect(failure);
        return client.lease(Duration.ofSeconds(1));
    }

    /** To a server that grants every TTL, and ends each renewal with this status. */
    private void connect(Status failure) throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", FreePorts.pick()))
                .addService(new LeaseGrpc.LeaseImplBase() {
                    @Override
                    public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> answer) {
                        answer.onNext(LeaseGrantResponse.newBuilder()
                                .setID(1)
                                .setTTL(request.getTTL())
                                .build());
                        answer.onCompleted();
                    }

                    @Override
                    public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
                            StreamObserver<LeaseKeepAliveResponse> answer) {
                        answer.onError(failure.asException());
                        return new StreamObserver<>() {
                            @Override
                            public void onNext(LeaseKeepAliveRequest request) {}

                            @Override
                            public void onError(Throwable gone) {}

                            @Override
                            public void onCompleted() {}
                        };
                    }
                })
                .build()
                .start();
        var endpoint = new Endpoint("127.0.0.1", server.getPort());
        client = new KvClient(KvClientConfig.of(List.of(endpoint))
                .dialTimeout(Duration.ofMinutes(1))
                .requestTimeout(Duration.ofMinutes(1)));
    }
}
