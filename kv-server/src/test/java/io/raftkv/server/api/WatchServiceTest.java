package io.raftkv.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.WatchCreateRequest;
import io.raftkv.client.proto.etcdserverpb.WatchGrpc;
import io.raftkv.client.proto.etcdserverpb.WatchRequest;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.client.proto.v3electionpb.ElectionGrpc;
import io.raftkv.client.proto.v3electionpb.LeaderRequest;
import io.raftkv.client.proto.v3electionpb.LeaderResponse;
import io.raftkv.server.api.admission.LeaderRequired;
import io.raftkv.server.api.admission.OpenCalls;
import io.raftkv.server.config.ClientLimits;
import io.raftkv.server.lock.SimulatedLocks;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests when a stream with watches ends, and that nothing of it remains afterwards. */
class WatchServiceTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final ByteString KEY = ByteString.copyFromUtf8("a");

    private final SimulatedLocks cluster = new SimulatedLocks();
    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private volatile boolean hasLeader = true;
    private LeaderRequired leaderRequired;
    private Server server;
    private ManagedChannel channel;

    @BeforeEach
    void start() throws Exception {
        var watches = cluster.waiting().line().watches();
        watches.register(meters);
        leaderRequired = new LeaderRequired(cluster.member().environment(), () -> hasLeader, TIMEOUT);
        server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(ServerInterceptors.intercept(new WatchService(watches), leaderRequired.unless(() -> false)))
                .addService(ServerInterceptors.intercept(
                        new ElectionService(cluster.waiting(), new ResponseHeaders(1, 1, () -> 1)),
                        leaderRequired.unless(() -> false)))
                .intercept(new OpenCalls(ClientLimits.DEFAULTS, "clients"))
                .build()
                .start();
        var headers = new Metadata();
        headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
        channel = NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
                .usePlaintext()
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .build();
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.shutdownNow();
        leaderRequired.close();
    }

    /** Records what a client has received. */
    private static final class Received<T> implements StreamObserver<T> {
        private final Queue<T> responses = new ConcurrentLinkedQueue<>();
        private final CompletableFuture<Void> end = new CompletableFuture<>();

        @Override
        public void onNext(T response) {
            responses.add(response);
        }

        @Override
        public void onError(Throwable cause) {
            end.completeExceptionally(cause);
        }

        @Override
        public void onCompleted() {
            end.complete(null);
        }
    }

    private ClientCallStreamObserver<WatchRequest> watch(Received<WatchResponse> received) {
        var requests = (ClientCallStreamObserver<WatchRequest>)
                WatchGrpc.newStub(channel).watch(received);
        requests.onNext(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY))
                .build());
        return requests;
    }

    private void awaitWatches(int count) {
        await().until(() -> {
            cluster.settle();
            return meters.get("raftkv.watches").gauge().value() == count;
        });
    }

    @Test
    void watchGoesOnAfterItsClientHasFinishedSendingUntilTheClientCancels() {
        var received = new Received<WatchResponse>();
        var requests = watch(received);
        requests.onCompleted();
        awaitWatches(1);
        cluster.await(cluster.member()
                .replicated()
                .put(PutRequest.newBuilder().setKey(KEY).build()));
        await().until(() -> {
            cluster.settle();
            return received.responses.size() == 2;
        });
        assertThat(received.end).isNotDone();

        requests.cancel("enough", null);

        awaitWatches(0);
    }

    /** An observer of an election has a watch on this server, too. */
    @Test
    void nothingRemainsOfStreamsThatEndBecauseTheServerHasNoLeader() {
        var watch = new Received<WatchResponse>();
        var observation = new Received<LeaderResponse>();
        watch(watch);
        ElectionGrpc.newStub(channel)
                .observe(LeaderRequest.newBuilder().setName(KEY).build(), observation);
        awaitWatches(2);

        hasLeader = false;
        cluster.letPass(TIMEOUT.multipliedBy(2));

        await().until(() -> watch.end.isCompletedExceptionally() && observation.end.isCompletedExceptionally());
        awaitWatches(0);
    }
}
