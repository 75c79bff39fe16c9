package io.raftkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.PutResponse;
import io.raftkv.client.proto.raftkv.KeyspacesGrpc;
import io.raftkv.client.proto.raftkv.WhichKeyspaceRequest;
import io.raftkv.client.proto.raftkv.WhichKeyspaceResponse;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class KeyspaceCheckTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final AtomicInteger questions = new AtomicInteger();
    private final List<String> written = new CopyOnWriteArrayList<>();
    private volatile Status refusal = Status.OK;
    private volatile String served = "events";
    private volatile boolean echoes = true;
    private volatile boolean hangs;
    private Server server = listen(0);
    private final Endpoint endpoint = new Endpoint("127.0.0.1", server.getPort());

    KeyspaceCheckTest() throws IOException {}

    @AfterEach
    void stop() throws InterruptedException {
        server.shutdownNow().awaitTermination();
    }

    private static KvClient client(String keyspace, Endpoint... endpoints) {
        return new KvClient(new KvClientConfig(List.of(endpoints), TIMEOUT, TIMEOUT, null, Optional.empty(), "")
                .withKeyspace(keyspace));
    }

    @Test
    void connectionIsCheckedOnceAndEachRequestNamesTheKeyspace() {
        try (var client = client("events", endpoint)) {
            Stream.generate(() -> client.putAsync(Put.of("k", "v")))
                    .limit(3)
                    .toList()
                    .forEach(CompletableFuture::join);
            client.put("k", "v");
        }

        assertThat(questions).hasValue(1);
        assertThat(written).hasSize(4).containsOnly("events");
    }

    @Test
    void serverWithoutKeyspacesGetsNoRequestAndTheNextOneIsUsed() {
        try (var old = FakeServer.that(FakeServer.Behaviour.ANSWERS);
                var client = client("events", old.endpoint(), endpoint)) {
            client.put("k", "v");

            assertThatThrownBy(() -> client.status(old.endpoint())).hasMessageContaining("does not support keyspaces");
            assertThat(old.requests()).isEmpty();
            assertThat(written).hasSize(1);
        }
    }

    @Test
    void serverWithoutKeyspacesServesTheFirstOne() {
        try (var old = FakeServer.that(FakeServer.Behaviour.ANSWERS);
                var client = client("default", old.endpoint())) {
            client.put("k", "v");

            assertThat(old.requests()).containsExactly("put");
        }
    }

    @Test
    void portOfAnotherKeyspaceIsNotUsed() {
        served = "other";
        try (var client = client("events", endpoint)) {
            assertThatThrownBy(() -> client.status(endpoint)).hasMessageContaining("serves keyspace other, not events");
        }
    }

    @Test
    void newConnectionIsCheckedAgain() throws Exception {
        try (var client = client("events", endpoint)) {
            client.put("k", "v");
            server.shutdown().awaitTermination();
            refusal = Status.NOT_FOUND;
            server = listen(endpoint.port());

            assertThatThrownBy(() -> client.get("k"))
                    .isInstanceOfSatisfying(
                            RequestRefusedException.class,
                            refused -> assertThat(refused.code()).isEqualTo("NOT_FOUND"));
        }
    }

    @Test
    void unknownKeyspaceIsRefusedInTheWordsOfTheServerUntilItExists() {
        refusal = Status.NOT_FOUND.withDescription("there is no keyspace events");
        try (var client = client("events", endpoint)) {
            assertThatThrownBy(() -> client.put("k", "v"))
                    .isInstanceOf(RequestRefusedException.class)
                    .hasMessage("there is no keyspace events");
            assertThat(written).isEmpty();

            refusal = Status.OK;
            client.put("k", "v");
        }
    }

    @Test
    void serverThatCannotReachTheKeyspaceIsNotBlamedOnTheConnection() {
        hangs = true;
        var config = new KvClientConfig(
                List.of(endpoint), Duration.ofMillis(200), Duration.ofSeconds(1), null, Optional.empty(), "");

        await().untilAsserted(() -> {
            try (var client = new KvClient(config.withKeyspace("events"))) {
                assertThatThrownBy(() -> client.get("k")).hasMessageContaining("has not reached the keyspace");
            }
        });
    }

    @Test
    void responseThatDoesNotRepeatTheNameIsNotUsed() {
        echoes = false;
        try (var client = client("events", endpoint)) {
            assertThatThrownBy(() -> client.put("k", "v"))
                    .isInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContaining("not from keyspace events");
        }
    }

    private Server listen(int port) throws IOException {
        return NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", port))
                .addService(new KeyspacesGrpc.KeyspacesImplBase() {
                    @Override
                    public void which(WhichKeyspaceRequest request, StreamObserver<WhichKeyspaceResponse> answer) {
                        questions.incrementAndGet();
                        if (hangs) {
                            return;
                        }
                        if (refusal.isOk()) {
                            answer.onNext(WhichKeyspaceResponse.newBuilder()
                                    .setName(served)
                                    .build());
                            answer.onCompleted();
                        } else {
                            answer.onError(refusal.asException());
                        }
                    }
                })
                .addService(new KVGrpc.KVImplBase() {
                    @Override
                    public void put(PutRequest request, StreamObserver<PutResponse> answer) {
                        answer.onNext(PutResponse.getDefaultInstance());
                        answer.onCompleted();
                    }
                })
                .intercept(new Routing())
                .build()
                .start();
    }

    private final class Routing implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            if (call.getMethodDescriptor().equals(KVGrpc.getPutMethod())) {
                written.add(headers.get(KeyspaceCheck.HEADER));
            }
            var echoing = new SimpleForwardingServerCall<>(call) {
                @Override
                public void sendHeaders(Metadata response) {
                    response.put(KeyspaceCheck.HEADER, served);
                    super.sendHeaders(response);
                }
            };
            return next.startCall(echoes ? echoing : call, headers);
        }
    }
}
