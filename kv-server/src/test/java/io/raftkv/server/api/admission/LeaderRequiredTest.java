package io.raftkv.server.api.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.PutResponse;
import io.raftkv.client.proto.etcdserverpb.WatchGrpc;
import io.raftkv.client.proto.etcdserverpb.WatchRequest;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.server.ManualEnvironment;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LeaderRequiredTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final ManualEnvironment environment = new ManualEnvironment();
    private volatile boolean hasLeader;
    private LeaderRequired leaderRequired;
    private Server server;
    private ManagedChannel channel;

    /** A Watch service that sends one response to each new stream, and nothing else. */
    private static final class Watches extends WatchGrpc.WatchImplBase {
        @Override
        public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> responses) {
            responses.onNext(WatchResponse.getDefaultInstance());
            return new StreamObserver<>() {
                @Override
                public void onNext(WatchRequest request) {}

                @Override
                public void onError(Throwable gone) {}

                @Override
                public void onCompleted() {}
            };
        }
    }

    /** Accepts every request. */
    private static final class Service extends KVGrpc.KVImplBase {
        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> answer) {
            answer.onNext(PutResponse.getDefaultInstance());
            answer.onCompleted();
        }
    }

    @BeforeEach
    void start() throws Exception {
        leaderRequired = new LeaderRequired(environment, () -> hasLeader, TIMEOUT);
        server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(ServerInterceptors.intercept(new Service(), leaderRequired.unless(() -> false)))
                .addService(ServerInterceptors.intercept(new Watches(), leaderRequired.unless(() -> false)))
                .build()
                .start();
        channel = NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
                .usePlaintext()
                .build();
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.shutdownNow();
        leaderRequired.close();
    }

    @Test
    void callThatRequiresALeaderWaitsForTheFirstOneAfterAStart() {
        var waiting = KVGrpc.newFutureStub(channel)
                .withInterceptors(wantsLeader("true"))
                .put(PutRequest.getDefaultInstance());
        put("false"); // the server has seen the earlier call, too, when this is answered
        environment.letPass(TIMEOUT.minusMillis(1));
        assertThat(waiting.isDone()).isFalse();

        hasLeader = true;
        environment.letPass(Duration.ofMillis(50));
        await().until(waiting::isDone);
        assertThat(waiting).succeedsWithin(Duration.ZERO);
    }

    @Test
    void callThatRequiresALeaderDoesNotWaitForever() {
        var waiting = KVGrpc.newFutureStub(channel)
                .withInterceptors(wantsLeader("true"))
                .put(PutRequest.getDefaultInstance());
        put("false");
        environment.letPass(TIMEOUT);

        assertThat(waiting)
                .failsWithin(Duration.ofMinutes(1))
                .withThrowableThat()
                .withMessageContaining("no leader");
    }

    @Test
    void callThatRequiresALeaderIsRefusedWithoutOne() {
        environment.letPass(TIMEOUT);
        assertThatThrownBy(() -> put("true")).hasMessage("UNAVAILABLE: etcdserver: no leader");

        hasLeader = true;
        assertThat(put("true")).isNotNull();
    }

    @Test
    void otherCallsAreServedWithoutALeader() {
        assertThat(put("false")).isNotNull();
        assertThat(KVGrpc.newBlockingStub(channel).put(PutRequest.getDefaultInstance()))
                .isNotNull();
    }

    @Test
    void streamThatRequiresALeaderEndsWithoutOne() {
        hasLeader = true;
        var wants = new Responses();
        var doesNot = new Responses();
        WatchGrpc.newStub(channel).withInterceptors(wantsLeader("true")).watch(wants);
        WatchGrpc.newStub(channel).watch(doesNot);
        await().until(() -> wants.received.get() == 1 && doesNot.received.get() == 1);
        environment.run();
        hasLeader = false;
        environment.letPass(TIMEOUT.minusMillis(1));
        assertThat(wants.failure).isNotDone();
        environment.letPass(Duration.ofMillis(1));

        assertThat(wants.failure)
                .failsWithin(Duration.ofMinutes(1))
                .withThrowableThat()
                .withMessageContaining("no leader");
        assertThat(doesNot.failure).isNotDone();
    }

    /** Records what a client has received. */
    private static final class Responses implements StreamObserver<WatchResponse> {
        private final AtomicInteger received = new AtomicInteger();
        private final CompletableFuture<Void> failure = new CompletableFuture<>();

        @Override
        public void onNext(WatchResponse response) {
            received.incrementAndGet();
        }

        @Override
        public void onError(Throwable cause) {
            failure.completeExceptionally(cause);
        }

        @Override
        public void onCompleted() {
            failure.complete(null);
        }
    }

    private PutResponse put(String wantsLeader) {
        return KVGrpc.newBlockingStub(channel)
                .withInterceptors(wantsLeader(wantsLeader))
                .put(PutRequest.getDefaultInstance());
    }

    private static ClientInterceptor wantsLeader(String value) {
        var headers = new Metadata();
        headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), value);
        return MetadataUtils.newAttachHeadersInterceptor(headers);
    }
}
