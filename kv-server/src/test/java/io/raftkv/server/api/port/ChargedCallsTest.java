package io.raftkv.server.api.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.netty.util.concurrent.DefaultEventExecutor;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.PutResponse;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.client.proto.etcdserverpb.RequestOp;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.TxnResponse;
import io.raftkv.client.proto.etcdserverpb.WatchGrpc;
import io.raftkv.client.proto.etcdserverpb.WatchRequest;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.client.proto.mvccpb.KeyValue;
import io.raftkv.raft.internal.http2.Http2;
import io.raftkv.server.LoggedLines;
import io.raftkv.server.api.admission.Responses;
import io.raftkv.server.api.flow.RequestGate;
import io.raftkv.server.api.flow.ResponseMemory;
import io.raftkv.server.budget.MemoryBudget;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.mvcc.ResponseLimit;
import io.raftkv.server.observe.HttpEndpoints;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Real connections to ports with a small budget, with either implementation of HTTP/2. */
@ParameterizedClass
@ValueSource(strings = {"lean", "grpc-netty"})
@Tag("slow")
class ChargedCallsTest {

    private static final int LIMIT = 24 << 20;
    private static final int VALUE_BYTES = 700_000;
    private static final ByteString VALUE = ByteString.copyFrom(new byte[VALUE_BYTES]);
    private static final PutRequest LARGE_PUT =
            PutRequest.newBuilder().setValue(VALUE).build();

    @Parameter
    String http2;

    private final MemoryBudget budget = new MemoryBudget(LIMIT, new DefaultEventExecutor());
    private final AtomicLong mostUsed = new AtomicLong();
    private final Queue<Runnable> heldPuts = new ConcurrentLinkedQueue<>();
    private final List<AutoCloseable> clients = new ArrayList<>();
    private volatile boolean holdsPuts;
    private ClientPorts ports;
    private int port;

    /** A read returns as many bytes as its limit says, and a watch sends large responses without end. */
    private final class Store extends KVGrpc.KVImplBase {
        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> observer) {
            mostUsed.accumulateAndGet(budget.usedBytes(), Math::max);
            var done = new CompletableFuture<PutResponse>();
            Responses.send(done, observer);
            heldPuts.add(() -> done.complete(PutResponse.getDefaultInstance()));
            if (!holdsPuts) {
                releasePuts();
            }
        }

        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> observer) {
            Responses.build(capacity -> read(capacity, (int) request.getLimit()), observer);
        }

        @Override
        public void txn(TxnRequest request, StreamObserver<TxnResponse> observer) {
            Responses.send(CompletableFuture.completedFuture(TxnResponse.getDefaultInstance()), observer);
        }

        private CompletableFuture<RangeResponse> read(ResponseLimit capacity, int bytes) {
            if (!capacity.take(bytes)) {
                return CompletableFuture.failedFuture(new KvException(KvError.ANSWER_TOO_LARGE));
            }
            mostUsed.accumulateAndGet(budget.usedBytes(), Math::max);
            var pair = KeyValue.newBuilder().setValue(ByteString.copyFrom(new byte[bytes]));
            return CompletableFuture.completedFuture(
                    RangeResponse.newBuilder().addKvs(pair).build());
        }
    }

    private final class Flood extends WatchGrpc.WatchImplBase {
        @Override
        public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> observer) {
            var call = (ServerCallStreamObserver<WatchResponse>) observer;
            var memory = ResponseMemory.current();
            var response =
                    WatchResponse.newBuilder().setCancelReasonBytes(VALUE).build();
            call.setOnCancelHandler(() -> {});
            call.setOnReadyHandler(() -> {
                while (call.isReady() && memory.reserve(response.getSerializedSize())) {
                    mostUsed.accumulateAndGet(budget.usedBytes(), Math::max);
                    call.onNext(response);
                }
            });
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

    @BeforeEach
    void open() {
        System.setProperty(Http2.PROPERTY, http2);
        try {
            var services = List.<BindableService>of(new Store(), new Flood());
            ports = TestPorts.open(
                    ClientPortsTest.config(0, 3 << 19), services, new HttpEndpoints(Map.of()), budget, Duration.ZERO);
        } finally {
            System.clearProperty(Http2.PROPERTY);
        }
        port = ports.clientPorts().getFirst();
    }

    @AfterEach
    void budgetWasKeptAndEverythingIsReturned() throws Exception {
        try {
            for (var client : clients) {
                client.close();
            }
            releasePuts();
            await().until(() -> budget.usedBytes() == 0);
            assertThat(mostUsed.get()).isLessThanOrEqualTo(LIMIT);
        } finally {
            ports.close();
        }
    }

    private void releasePuts() {
        holdsPuts = false;
        for (var put = heldPuts.poll(); put != null; put = heldPuts.poll()) {
            put.run();
        }
    }

    private ManagedChannel connect() {
        var channel = NettyChannelBuilder.forAddress("127.0.0.1", port)
                .usePlaintext()
                .flowControlWindow(1 << 16)
                .maxInboundMessageSize(LIMIT)
                .build();
        clients.add(channel::shutdownNow);
        return channel;
    }

    private static RangeRequest read(int bytes) {
        return RangeRequest.newBuilder().setLimit(bytes).build();
    }

    private static Set<String> outcomesOf(List<? extends Future<?>> calls) throws InterruptedException {
        var outcomes = new TreeSet<String>();
        for (var call : calls) {
            try {
                call.get();
                outcomes.add("OK");
            } catch (ExecutionException failed) {
                outcomes.add(String.valueOf(Status.fromThrowable(failed).getDescription()));
            }
        }
        return outcomes;
    }

    @Test
    void largePutsBeyondTheBudgetWaitWhileOthersAreServed() throws Exception {
        holdsPuts = true;
        var greedy = KVGrpc.newFutureStub(connect());
        var puts = Stream.generate(() -> greedy.put(LARGE_PUT)).limit(60).toList();
        await().until(() -> heldPuts.size() >= 3);

        KVGrpc.newBlockingStub(connect()).range(read(VALUE_BYTES));
        assertThat(heldPuts.size()).isLessThan(LIMIT / 2 / VALUE_BYTES);
        releasePuts();

        assertThat(outcomesOf(puts)).containsExactly("OK");
    }

    @Test
    void requestsAreRefusedWithoutEffectOnlyWhenTheirFirstWindowsDoNotFit() throws Exception {
        holdsPuts = true;
        var greedy = KVGrpc.newFutureStub(connect());
        var put = PutRequest.newBuilder().setValue(VALUE.substring(0, 100_000)).build();
        var puts = Stream.generate(() -> greedy.put(put)).limit(400).toList();
        await().until(() -> puts.stream().anyMatch(Future::isDone));

        releasePuts();

        assertThat(outcomesOf(puts)).containsExactly("OK", "etcdserver: too many requests");
    }

    @Test
    void compressedRequestIsChargedByItsRealSize() throws Exception {
        holdsPuts = true;
        var greedy = KVGrpc.newFutureStub(connect()).withCompression("gzip");
        var puts = Stream.generate(() -> greedy.put(LARGE_PUT)).limit(40).toList();
        await().until(() -> heldPuts.size() >= 2 && budget.usedBytes() > 4 * VALUE_BYTES);

        releasePuts();

        assertThat(outcomesOf(puts)).containsExactly("OK");
    }

    @Test
    void requestOfAMillionEmptyOperationsIsChargedForItsObjects() {
        var txn = TxnRequest.newBuilder().addAllSuccess(Collections.nCopies(500_000, RequestOp.getDefaultInstance()));

        assertThatThrownBy(() -> KVGrpc.newBlockingStub(connect()).txn(txn.build()))
                .hasMessageContaining("too many requests");
    }

    @Test
    void requestStaysChargedWhileItsServiceWorksOnItAlthoughItsClientHasLeft() {
        holdsPuts = true;
        var channel = connect();
        var _ = KVGrpc.newFutureStub(channel).put(LARGE_PUT);
        await().until(() -> heldPuts.size() == 1);

        channel.shutdownNow();
        await().until(() -> ports.connections() == 0);

        assertThat(budget.usedBytes()).isGreaterThan(VALUE_BYTES);
    }

    @Test
    void largeReadsWaitForEachOtherAndOnlyOneThatNeverFitsIsRefused() throws Exception {
        var greedy = KVGrpc.newFutureStub(connect());
        var reads =
                Stream.generate(() -> greedy.range(read(VALUE_BYTES))).limit(80).toList();

        assertThat(outcomesOf(reads)).containsExactly("OK");
        assertThat(outcomesOf(List.of(greedy.range(read(LIMIT))))).containsExactly(KvError.ANSWER_TOO_LARGE.text());
    }

    @Test
    void connectionThatDoesNotReadItsStreamsIsClosedAndNamedWhileOthersAreServed() throws Exception {
        try (var log = new LoggedLines(MemoryBudget.class)) {
            var suspended = connect();
            for (int i = 0; i < 100; i++) {
                suspended
                        .newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT)
                        .start(new ClientCall.Listener<>() {}, new Metadata());
            }
            await().until(() -> mostUsed.get() > LIMIT / 8);
            var ordinary = KVGrpc.newBlockingStub(connect());
            ordinary.range(read(VALUE_BYTES));

            await().until(() -> ports.connections() == 1);

            assertThat(log.lines()).singleElement().asString().contains("closed the connection", "client=127.0.0.1:");
            ordinary.range(read(LIMIT / 2));
        }
    }

    @Test
    void uploadsThatStopHalfWayAreClosedWhenTheirMemoryIsNeeded() throws Exception {
        var head = "POST /v3/kv/put HTTP/1.1\r\nHost: x\r\nContent-Length: 3000000\r\n\r\n" + " ".repeat(40_000);
        for (int i = 0; i < 3; i++) {
            var socket = new Socket("127.0.0.1", port);
            clients.add(socket);
            socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
        }
        await().until(() -> budget.usedBytes() > 3 * 2 * 3_000_000);

        var response = KVGrpc.newBlockingStub(connect()).range(read(LIMIT / 3));

        assertThat(response.getKvs(0).getValue().size()).isEqualTo(LIMIT / 3);
        assertThat(ports.connections()).isLessThan(4);
    }

    @Test
    void callsThatNeverSendTheirRequestAreClosedWhenTheirMemoryIsNeeded() {
        var silent = connect();
        var headers = new Metadata();
        headers.put(Metadata.Key.of("padding", Metadata.ASCII_STRING_MARSHALLER), "x".repeat(4_000));
        for (int i = 0; i < 900; i++) {
            var call = silent.newCall(
                    KVGrpc.getPutMethod().toBuilder()
                            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                            .build(),
                    CallOptions.DEFAULT);
            var copy = new Metadata();
            copy.merge(headers);
            call.start(new ClientCall.Listener<>() {}, copy);
        }
        await().until(() -> budget.usedBytes() > 900 * 5_000);

        holdsPuts = true;
        for (int i = 0; i < 14; i++) {
            var _ = KVGrpc.newFutureStub(connect()).put(LARGE_PUT);
        }

        await().until(() -> heldPuts.size() == 14);
    }

    @Test
    void emptyRequestsThatWaitAreChargedForTheirRecords() {
        try (var charge = budget.open("client", Duration.ZERO, () -> {}).open()) {
            var gate = new RequestGate(charge, Runnable::run, () -> true, RequestGate.Source.ANNOUNCED);
            for (int i = 0; i < 1_000; i++) {
                gate.announce(5, 0);
            }
            gate.receive(5_000);

            assertThat(budget.usedBytes()).isGreaterThan(40_000);
        }
    }

    @Test
    void largeRequestsWithJsonWaitToo() {
        holdsPuts = true;
        var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        clients.add(http::shutdownNow);
        var body = "{\"value\":\"" + Base64.getEncoder().encodeToString(VALUE.toByteArray()) + "\"}";
        var put = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v3/kv/put"))
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        var puts = Stream.generate(() -> http.sendAsync(put, HttpResponse.BodyHandlers.discarding()))
                .limit(25)
                .toList();
        await().until(() -> heldPuts.size() >= 10);

        releasePuts();

        assertThat(puts).allMatch(answer -> answer.join().statusCode() == 200);
    }
}
