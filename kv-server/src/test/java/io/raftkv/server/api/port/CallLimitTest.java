package io.raftkv.server.api.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.PutResponse;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.client.proto.etcdserverpb.WatchGrpc;
import io.raftkv.client.proto.etcdserverpb.WatchRequest;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.client.proto.v3lockpb.LockGrpc;
import io.raftkv.client.proto.v3lockpb.LockRequest;
import io.raftkv.client.proto.v3lockpb.LockResponse;
import io.raftkv.raft.internal.transport.PeerTlsPolicy;
import io.raftkv.server.LoggedLines;
import io.raftkv.server.api.admission.CallLimit;
import io.raftkv.server.api.admission.Responses;
import io.raftkv.server.config.ClientConnections;
import io.raftkv.server.config.ClientLimits;
import io.raftkv.server.config.KeyspaceSettings;
import io.raftkv.server.config.RequestLogs;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.observe.HttpEndpoints;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests a server that accepts two waiting requests and two streams. */
class CallLimitTest {

    private static final String REFUSAL = "RESOURCE_EXHAUSTED: etcdserver: too many requests";

    private final BlockingQueue<StreamObserver<PutResponse>> puts = new LinkedBlockingQueue<>();
    private final BlockingQueue<StreamObserver<?>> streams = new LinkedBlockingQueue<>();
    private final ClientPorts ports = TestPorts.open(
            config(), List.of(new Keys(), new Watches(), new Locks()), new HttpEndpoints(Map.of()), Duration.ZERO);
    private final ManagedChannel channel = ManagedChannelBuilder.forAddress(
                    "localhost", ports.clientPorts().getFirst())
            .usePlaintext()
            .build();

    private static ServerConfig config() {
        var usual = ClientPortsTest.config(0);
        var connections = usual.clientConnections();
        var limits = connections.limits();
        return new ServerConfig(
                usual.name(),
                usual.dataDir(),
                usual.client(),
                usual.peer(),
                usual.peerSecurity(),
                usual.clientSecurity(),
                new ClientConnections(
                        connections.maxConnections(),
                        connections.maxStreams(),
                        connections.minPingInterval(),
                        connections.pingInterval(),
                        connections.pingTimeout(),
                        connections.json(),
                        new ClientLimits(2, 2, limits.maxWatches(), limits.maxWatchesPerConnection())),
                usual.cluster(),
                usual.timers(),
                usual.limits(),
                usual.logKeeping(),
                usual.metricsUrls(),
                usual.logLevel(),
                usual.faultInjection(),
                usual.maintenance(),
                usual.auth(),
                usual.traceFile(),
                RequestLogs.DEFAULTS,
                KeyspaceSettings.DEFAULTS,
                PeerTlsPolicy.DEFAULT,
                null);
    }

    /** Answers reads, and leaves puts to the test. */
    private final class Keys extends KVGrpc.KVImplBase {
        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> observer) {
            puts.add(observer);
        }

        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> observer) {
            observer.onNext(RangeResponse.getDefaultInstance());
            observer.onCompleted();
        }
    }

    private final class Watches extends WatchGrpc.WatchImplBase {
        @Override
        public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> observer) {
            streams.add(observer);
            return new Ignored<>();
        }
    }

    private final class Locks extends LockGrpc.LockImplBase {
        @Override
        public void lock(LockRequest request, StreamObserver<LockResponse> observer) {
            streams.add(observer);
        }
    }

    private static final class Ignored<T> implements StreamObserver<T> {
        @Override
        public void onNext(T message) {}

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}
    }

    @AfterEach
    void close() {
        channel.shutdownNow();
        ports.close();
    }

    private void read() {
        var _ = KVGrpc.newBlockingStub(channel).range(RangeRequest.getDefaultInstance());
    }

    private void startPuts(int number) {
        for (int i = 0; i < number; i++) {
            KVGrpc.newStub(channel).put(PutRequest.getDefaultInstance(), new Ignored<>());
        }
        await().until(() -> puts.size() == number);
    }

    @Test
    void requestIsRefusedWhileTooManyWaitButNotAProbe() throws Exception {
        startPuts(2);

        assertThatThrownBy(this::read).hasMessage(REFUSAL);
        HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance());

        var first = puts.take();
        first.onNext(PutResponse.getDefaultInstance());
        first.onCompleted();
        await().ignoreExceptions().untilAsserted(this::read);
    }

    @Test
    void callThatItsClientHasAbandonedIsNotLoggedAsALackOfMemory() throws InterruptedException {
        var answer = KVGrpc.newFutureStub(channel).put(PutRequest.getDefaultInstance());
        var call = (ServerCallStreamObserver<PutResponse>) puts.take();
        answer.cancel(true);
        await().atMost(Duration.ofMinutes(1)).until(call::isCancelled);

        try (var log = new LoggedLines(CallLimit.class, Level.WARN)) {
            call.onError(Status.RESOURCE_EXHAUSTED
                    .withDescription(KvError.ANSWER_TOO_LARGE.text())
                    .asException());

            assertThat(log.lines()).isEmpty();
        }
    }

    @Test
    void endedRequestsDoNotCountHoweverTheyEnd() throws Exception {
        var uri = URI.create("http://localhost:" + ports.clientPorts().getFirst() + "/v3/kv/range");
        var json = HttpRequest.newBuilder(uri)
                .POST(HttpRequest.BodyPublishers.ofString("{}"))
                .build();
        try (var http = HttpClient.newHttpClient()) {
            for (int i = 0; i < 5; i++) {
                assertThat(http.send(json, BodyHandlers.ofString()).statusCode())
                        .isEqualTo(200);
                read();
            }
        }
        startPuts(2);
        channel.shutdownNow(); // cancels the puts
        var other = ManagedChannelBuilder.forAddress(
                        "localhost", ports.clientPorts().getFirst())
                .usePlaintext()
                .build();
        await().ignoreExceptions().until(() -> {
            var _ = KVGrpc.newBlockingStub(other).range(RangeRequest.getDefaultInstance());
            return true;
        });
        other.shutdownNow();
    }

    /** Whoever waits for a lock may wait for hours. */
    @Test
    void streamsAndLocksHaveALimitOfTheirOwn() {
        WatchGrpc.newStub(channel).watch(new Ignored<>());
        LockGrpc.newStub(channel).lock(LockRequest.getDefaultInstance(), new Ignored<>());
        await().until(() -> streams.size() == 2);

        assertThatThrownBy(() -> LockGrpc.newBlockingStub(channel).lock(LockRequest.getDefaultInstance()))
                .hasMessage(REFUSAL);
        read();
    }

    /** The text of the refusal is etcd's, which names no flag. */
    @Test
    void logNamesTheFlagOfALimitThatRefusesRequests() {
        try (var log = new LoggedLines(CallLimit.class)) {
            var large = ByteString.copyFrom(new byte[2 * config().limits().maxMessageBytes()]);
            for (int i = 0; i < 2; i++) {
                assertThatThrownBy(() -> KVGrpc.newBlockingStub(channel)
                                .put(PutRequest.newBuilder().setValue(large).build()))
                        .hasMessageContaining("RESOURCE_EXHAUSTED");
            }
            await().until(() -> !log.lines().isEmpty());
            assertThat(log.lines()).singleElement().asString().contains("--max-request-bytes");

            startPuts(2);
            puts.remove()
                    .onError(Responses.statusOf(new KvException(KvError.TOO_MANY_OPERATIONS))
                            .asRuntimeException());
            assertThat(log.lines()).last().asString().contains("--max-txn-ops");
        }
    }
}
