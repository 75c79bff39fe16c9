package io.raftkv.server.api.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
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
import io.raftkv.server.observe.HttpEndpoints;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What clients without gRPC receive. The expected texts are those of etcd. */
class JsonOverHttpTest {

    private final HttpClient client = HttpClient.newHttpClient();
    private final AtomicInteger openWatches = new AtomicInteger();
    private final CountDownLatch rangeArrived = new CountDownLatch(1);
    private ClientPorts ports;

    @BeforeEach
    void open() {
        List<BindableService> services =
                List.of(() -> ServerInterceptors.intercept(new Keys(), new TokenCheck()), new Watches());
        ports = TestPorts.open(ClientPortsTest.config(0), services, new HttpEndpoints(Map.of()));
    }

    @AfterEach
    void close() {
        client.close();
        ports.close();
    }

    @Test
    void bytesAreBase64NumbersAreTextAndDefaultsAreLeftOut() throws Exception {
        var answer = post("/v3/kv/put", "{\"key\":\"Zm9v\",\"lease\":\"7\",\"prev_kv\":true,\"unknown\":1}");

        assertThat(answer.statusCode()).isEqualTo(200);
        assertThat(answer.headers().firstValue("content-type")).contains("application/json");
        assertThat(answer.body()).isEqualTo("{\"prev_kv\":{\"key\":\"Zm9v\",\"lease\":\"7\"}}");
    }

    @Test
    void failuresHaveTheStatusOfEtcd() throws Exception {
        assertFailure(post("/v3/kv/put", "{}"), 400, 3, "etcdserver: key is not provided");
        assertFailure(post("/v3/kv/put", ""), 400, 3, "etcdserver: key is not provided");
        assertFailure(post("/v3/kv/nothing", "{}"), 404, 5, "Not Found");
        assertFailure(
                client.send(request("/v3/kv/put").GET().build(), BodyHandlers.ofString()),
                501,
                12,
                "Method Not Allowed");
        assertFailure(post("/v3/kv/txn", "{}"), 501, 12, "raft-kv does not serve etcdserverpb.KV/Txn yet");
        assertThat(post("/v3/kv/put", "{\"key\":").statusCode()).isEqualTo(400);
        assertThat(post("/v3/kv/put", "{\"key\":{}}").statusCode()).isEqualTo(400);
        assertThat(post("/v3/kv/put", "{\"key\":\"Zm9v\"}{}").body()).contains("more text after the first object");
    }

    /** Clients for etcd 3.3 use it. */
    @Test
    void everyMethodIsAlsoAtItsFormerPath() throws Exception {
        assertThat(post("/v3beta/kv/put", "{\"key\":\"Zm9v\"}").statusCode()).isEqualTo(200);
        assertFailure(post("/v3beta/kv/put", "{}"), 400, 3, "etcdserver: key is not provided");
        assertFailure(post("/v3beta/kv/nothing", "{}"), 404, 5, "Not Found");
    }

    /** Clients for etcd 3.4 and 3.5 read all names but the last one. */
    @Test
    void aStreamThatFailsEndsWithALineThatSaysWhy() throws Exception {
        var answer = client.send(
                request("/v3/watch")
                        .POST(HttpRequest.BodyPublishers.ofString("{\"create_request\":{}}"))
                        .build(),
                BodyHandlers.ofLines());
        await().until(() -> openWatches.get() == 1);

        ports.close();

        assertThat(answer.body().toList().getLast())
                .isEqualTo("{\"error\":{\"grpc_code\":14,\"http_code\":503,\"message\":\"etcdserver: server stopped\","
                        + "\"http_status\":\"Service Unavailable\",\"code\":14}}");
    }

    @Test
    void theLimitForRequestsIsThatOfGrpc() throws Exception {
        int limit = ClientPortsTest.config(0).limits().maxMessageBytes();

        var refused = post("/v3/kv/put", "{\"key\":\"" + "AAAA".repeat(limit / 3) + "\"}");

        assertThat(refused.statusCode()).isEqualTo(429);
        assertThat(refused.body()).contains("grpc: received message larger than max");
    }

    @Test
    void aBodyFarBeyondTheLimitIsRefusedInJsonToo() throws Exception {
        int limit = 2 * ClientPortsTest.config(0).limits().maxMessageBytes();

        assertFailure(post("/v3/kv/put", " ".repeat(limit + 1)), 413, 8, "the body has more than " + limit + " bytes");
    }

    @ParameterizedTest
    @CsvSource({"15000, 200, Zm9v", "17000, 400, more than 16 KiB"})
    void headersMayBeAsLargeInHttp1AsInHttp2(int bytes, int status, String text) throws Exception {
        var request = request("/v3/kv/put")
                .version(HttpClient.Version.HTTP_1_1)
                .header("x-forwarded-token", "q".repeat(bytes))
                .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"Zm9v\"}"));

        var response = client.send(request.build(), BodyHandlers.ofString());

        assertThat(response.statusCode()).isEqualTo(status);
        assertThat(response.body()).contains(text);
    }

    @Test
    void base64MayHaveLineBreaks() throws Exception {
        assertThat(post("/v3/kv/put", "{\"key\":\"Zm9v\\r\\nYQ==\\n\"}").body()).contains("\"key\":\"Zm9vYQ==\"");
    }

    @Test
    void aBodyThatIsNotUtf8IsRefused() throws Exception {
        var latin = HttpRequest.BodyPublishers.ofString("{\"key\":\"Zm9v\",\"a\":\"ä\"}", StandardCharsets.ISO_8859_1);

        assertFailure(
                client.send(request("/v3/kv/put").POST(latin).build(), BodyHandlers.ofString()),
                400,
                3,
                "the request is not UTF-8; convert it to that encoding");
    }

    @Test
    void aStreamHasNoChunksInHttp10() throws Exception {
        var body = "{\"create_request\":{}}";
        try (var socket = new Socket("localhost", ports.clientPorts().getFirst())) {
            socket.getOutputStream()
                    .write(("POST /v3/watch HTTP/1.0\r\nContent-Length: " + body.length() + "\r\n\r\n" + body)
                            .getBytes(StandardCharsets.UTF_8));
            var lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));

            assertThat(lines.lines().dropWhile(line -> !line.isEmpty()).skip(1).findFirst())
                    .contains("{\"result\":{\"created\":true}}");
        }
    }

    @Test
    void theTokenReachesTheChecksOfTheServices() throws Exception {
        var refused = client.send(
                request("/v3/kv/put")
                        .header("Authorization", "stolen")
                        .POST(HttpRequest.BodyPublishers.ofString("{}"))
                        .build(),
                BodyHandlers.ofString());

        assertFailure(refused, 401, 16, "etcdserver: invalid auth token");
    }

    @Test
    void aWebPageOfAnotherOriginHasNoAccess() throws Exception {
        var body = HttpRequest.BodyPublishers.ofString("{\"key\":\"Zm9v\"}");
        var own = request("/v3/kv/put")
                .header("Origin", "http://localhost:" + ports.clientPorts().getFirst());
        var other = request("/v3/kv/put").header("Origin", "http://example.org");

        assertThat(client.send(own.POST(body).build(), BodyHandlers.ofString()).statusCode())
                .isEqualTo(200);
        assertThat(client.send(other.POST(body).build(), BodyHandlers.ofString())
                        .statusCode())
                .isEqualTo(403);
    }

    @Test
    void aWatchIsAStreamOfLinesThatEndsWithItsClient() throws Exception {
        var answer = client.send(
                request("/v3/watch")
                        .POST(HttpRequest.BodyPublishers.ofString(
                                "{\"create_request\":{\"watch_id\":\"5\"}}{\"create_request\":{}}"))
                        .build(),
                BodyHandlers.ofInputStream());

        try (var lines = new BufferedReader(new InputStreamReader(answer.body(), StandardCharsets.UTF_8))) {
            assertThat(lines.readLine()).isEqualTo("{\"result\":{\"watch_id\":\"5\",\"created\":true}}");
            assertThat(lines.readLine()).isEqualTo("{\"result\":{\"created\":true}}");
            assertThat(openWatches).hasValue(1);
        }
        await().untilAsserted(() -> assertThat(openWatches).hasValue(0));
    }

    @Test
    void whenTheServerStopsOpenCallsAreAnswered() throws Exception {
        var waiting = CompletableFuture.supplyAsync(() -> {
            try {
                return post("/v3/kv/range", "{}");
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
        rangeArrived.await();

        ports.close();

        assertFailure(waiting.join(), 503, 14, "etcdserver: server stopped");
    }

    private static void assertFailure(HttpResponse<String> answer, int status, int code, String message) {
        assertThat(answer.body())
                .isEqualTo("{\"error\":\"" + message + "\",\"code\":" + code + ",\"message\":\"" + message + "\"}");
        assertThat(answer.statusCode()).isEqualTo(status);
    }

    private HttpResponse<String> post(String path, String body) throws Exception {
        return client.send(
                request(path).POST(HttpRequest.BodyPublishers.ofString(body)).build(), BodyHandlers.ofString());
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(
                URI.create("http://localhost:" + ports.clientPorts().getFirst() + path));
    }

    /** Answers a put with the key as the previous one, and never answers a range. */
    private final class Keys extends KVGrpc.KVImplBase {
        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> answer) {
            if (request.getKey().isEmpty()) {
                answer.onError(Status.INVALID_ARGUMENT
                        .withDescription("etcdserver: key is not provided")
                        .asRuntimeException());
                return;
            }
            var response = PutResponse.newBuilder();
            response.getPrevKvBuilder().setKey(request.getKey()).setLease(request.getLease());
            answer.onNext(response.build());
            answer.onCompleted();
        }

        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> answer) {
            rangeArrived.countDown();
        }
    }

    /** Confirms each watch. */
    private final class Watches extends WatchGrpc.WatchImplBase {
        @Override
        public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> answer) {
            openWatches.incrementAndGet();
            ((ServerCallStreamObserver<WatchResponse>) answer).setOnCancelHandler(openWatches::decrementAndGet);
            return new StreamObserver<>() {
                @Override
                public void onNext(WatchRequest request) {
                    answer.onNext(WatchResponse.newBuilder()
                            .setWatchId(request.getCreateRequest().getWatchId())
                            .setCreated(true)
                            .build());
                }

                @Override
                public void onError(Throwable gone) {}

                @Override
                public void onCompleted() {}
            };
        }
    }

    private static final class TokenCheck implements ServerInterceptor {
        private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            if (headers.containsKey(TOKEN)) {
                call.close(Status.UNAUTHENTICATED.withDescription("etcdserver: invalid auth token"), new Metadata());
                return new ServerCall.Listener<>() {};
            }
            return next.startCall(call, headers);
        }
    }
}
