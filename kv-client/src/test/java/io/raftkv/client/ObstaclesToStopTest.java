package io.raftkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.raftkv.client.proto.raftkv.KeyspacesGrpc;
import io.raftkv.client.proto.raftkv.OkToStopRequest;
import io.raftkv.client.proto.raftkv.OkToStopResponse;
import io.raftkv.common.FreePorts;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ObstaclesToStopTest {

    @Test
    void serverMayWaitLongerForAHangingMachineThanOtherRequestsMayTake() throws Exception {
        var server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", FreePorts.pick()))
                .addService(new KeyspacesGrpc.KeyspacesImplBase() {
                    @Override
                    public void okToStop(OkToStopRequest request, StreamObserver<OkToStopResponse> answer) {
                        CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS)
                                .execute(() -> {
                                    answer.onNext(OkToStopResponse.getDefaultInstance());
                                    answer.onCompleted();
                                });
                    }
                })
                .build()
                .start();
        var endpoints = List.of(new Endpoint("127.0.0.1", server.getPort()));
        try (var client = new KvClient(new KvClientConfig(
                endpoints, Duration.ofMinutes(1), Duration.ofMillis(10), null, Optional.empty(), ""))) {
            assertThat(client.keyspaces().obstaclesToStop("n2", true)).isEmpty();
        } finally {
            server.shutdownNow().awaitTermination();
        }
    }
}
