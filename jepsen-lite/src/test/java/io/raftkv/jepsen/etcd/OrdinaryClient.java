package io.raftkv.jepsen.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.raftkv.client.proto.etcdserverpb.CompactionRequest;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseGrpc;
import io.raftkv.client.proto.etcdserverpb.LeaseKeepAliveRequest;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.WatchCreateRequest;
import io.raftkv.client.proto.etcdserverpb.WatchGrpc;
import io.raftkv.client.proto.etcdserverpb.WatchRequest;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.jepsen.etcd.BadConnection.Protocol;
import io.raftkv.jepsen.os.ServerLocation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** A client that behaves, with gRPC or with JSON over HTTP/1.1. It repeats nothing, so every failure is thrown. */
final class OrdinaryClient implements AutoCloseable {

    static final int MEDIUM_BYTES = 3_000;
    static final int LARGE_BYTES = 700_000;

    private static final Duration DEADLINE = Duration.ofSeconds(30);
    private static final String KEYSPACE_HEADER = "raftkv-keyspace";

    /** Longer than a turn can last. */
    private static final long LEASE_SECONDS = 150;

    private static final int TURNS_PER_LARGE_VALUE = 10;

    private final ServerLocation server;
    private final String keyspace;
    private final Protocol protocol;
    private final ManagedChannel channel;
    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();

    /** Responses of the watch, and finally the exception that has ended it. */
    private final BlockingQueue<Object> watched = new LinkedBlockingQueue<>();

    private long lease;
    private final AtomicInteger turns = new AtomicInteger();
    private volatile long watchedRevision;
    private final AtomicLong worstNanos = new AtomicLong();

    OrdinaryClient(ServerLocation server, String keyspace, Protocol protocol) {
        this.server = server;
        this.keyspace = keyspace;
        this.protocol = protocol;
        var headers = new Metadata();
        headers.put(Metadata.Key.of(KEYSPACE_HEADER, Metadata.ASCII_STRING_MARSHALLER), keyspace);
        this.channel = NettyChannelBuilder.forAddress(server.host(), server.clientPort())
                .usePlaintext()
                .disableRetry()
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .build();
    }

    /** The key to which the client of a protocol writes its values of this size. */
    static ByteString key(Protocol protocol, int valueBytes) {
        return ByteString.copyFromUtf8(protocol + "/" + valueBytes);
    }

    /** Gets a lease, watches the keys of this client, and writes the large one. */
    void begin() throws InterruptedException {
        var grant = LeaseGrantRequest.newBuilder().setTTL(LEASE_SECONDS).build();
        lease = call(LeaseGrpc.getLeaseGrantMethod(), "lease/grant", grant).getID();
        var keys = WatchCreateRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(protocol + "/"))
                .setRangeEnd(ByteString.copyFromUtf8(protocol + "0"));
        var watch = WatchRequest.newBuilder().setCreateRequest(keys).build();
        send(WatchGrpc.getWatchMethod(), "watch", watch, watched::add);
        assertThat(((WatchResponse) next(watched, "watch")).getCreated()).isTrue();
        takeTurn();
    }

    /** Puts a value, gets it, sees it in the watch, and renews the lease. */
    void takeTurn() throws InterruptedException {
        int turn = turns.get();
        var bytes = new byte[turn % TURNS_PER_LARGE_VALUE == 0 ? LARGE_BYTES : turn % 2 == 0 ? 10 : MEDIUM_BYTES];
        Arrays.fill(bytes, (byte) turn);
        var put = PutRequest.newBuilder()
                .setKey(key(protocol, bytes.length))
                .setValue(ByteString.copyFrom(bytes))
                .setLease(lease)
                .build();
        long revision = call(KVGrpc.getPutMethod(), "kv/put", put).getHeader().getRevision();
        var get = RangeRequest.newBuilder().setKey(put.getKey()).build();
        var stored = call(KVGrpc.getRangeMethod(), "kv/range", get).getKvs(0);
        assertThat(stored.getModRevision()).isEqualTo(revision);
        assertThat(stored.getValue()).isEqualTo(put.getValue());
        assertThat(((WatchResponse) next(watched, "watch")).getEventsList())
                .extracting(event -> event.getKv().equals(stored))
                .as("the watch shows the put of revision %d", revision)
                .containsExactly(true);
        watchedRevision = revision;
        var renewal = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
        assertThat(call(LeaseGrpc.getLeaseKeepAliveMethod(), "lease/keepalive", renewal)
                        .getTTL())
                .isPositive();
        turns.incrementAndGet();
    }

    void compact(long revision) throws InterruptedException {
        var request = CompactionRequest.newBuilder().setRevision(revision).build();
        var _ = call(KVGrpc.getCompactMethod(), "kv/compaction", request);
    }

    private <Q extends Message, R extends Message> R call(MethodDescriptor<Q, R> method, String path, Q request)
            throws InterruptedException {
        var responses = new LinkedBlockingQueue<Object>();
        send(method, path, request, responses::add);
        return responseType(method).getMessageClass().cast(next(responses, path));
    }

    private Object next(BlockingQueue<Object> responses, String path) throws InterruptedException {
        long begun = System.nanoTime();
        Object response = responses.poll(DEADLINE.toNanos(), TimeUnit.NANOSECONDS);
        worstNanos.accumulateAndGet(System.nanoTime() - begun, Math::max);
        if (response == null) {
            throw new AssertionError(this + ": " + path + " got no response within " + DEADLINE.toSeconds() + " s");
        }
        if (response instanceof Throwable failure) {
            throw new AssertionError(this + ": " + path + " failed: " + failure, failure);
        }
        return response;
    }

    /** Passes each response of a call to {@code receiver}, and an exception when the call has ended in any way. */
    private <Q extends Message, R extends Message> void send(
            MethodDescriptor<Q, R> method, String path, Q request, Consumer<Object> receiver) {
        if (protocol != Protocol.GRPC) {
            Thread.ofVirtual().start(() -> sendJson(method, path, request, receiver));
            return;
        }
        var requests = ClientCalls.asyncBidiStreamingCall(
                channel.newCall(method, CallOptions.DEFAULT), new StreamObserver<R>() {
                    @Override
                    public void onNext(R response) {
                        receiver.accept(response);
                    }

                    @Override
                    public void onError(Throwable failure) {
                        receiver.accept(failure);
                    }

                    @Override
                    public void onCompleted() {
                        receiver.accept(new IOException("the call has ended"));
                    }
                });
        requests.onNext(request);
        if (!(request instanceof WatchRequest)) {
            requests.onCompleted();
        }
    }

    private <Q extends Message, R extends Message> void sendJson(
            MethodDescriptor<Q, R> method, String path, Q request, Consumer<Object> receiver) {
        try {
            var post = HttpRequest.newBuilder(
                            URI.create("http://" + server.host() + ":" + server.clientPort() + "/v3/" + path))
                    .header(KEYSPACE_HEADER, keyspace)
                    .POST(HttpRequest.BodyPublishers.ofString(
                            JsonFormat.printer().print(request)))
                    .build();
            var response = http.send(post, HttpResponse.BodyHandlers.ofLines());
            try (var lines = response.body()) {
                if (response.statusCode() != 200) {
                    throw new IOException("status " + response.statusCode() + " " + lines.toList());
                }
                lines.forEach(line -> receiver.accept(parse(method, line)));
            }
            receiver.accept(new IOException("the call has ended"));
        } catch (IOException | InterruptedException | RuntimeException failure) {
            receiver.accept(failure);
        }
    }

    private static <R extends Message> Message parse(MethodDescriptor<?, R> method, String line) {
        var result = method.getType() == MethodDescriptor.MethodType.UNARY
                ? null
                : JsonParser.parseString(line).getAsJsonObject().get("result");
        var response = responseType(method).getMessagePrototype().newBuilderForType();
        try {
            JsonFormat.parser().merge(result == null ? line : result.toString(), response);
        } catch (InvalidProtocolBufferException noResponse) {
            throw new UncheckedIOException(line, noResponse);
        }
        return response.build();
    }

    private static <R> MethodDescriptor.PrototypeMarshaller<R> responseType(MethodDescriptor<?, R> method) {
        return (MethodDescriptor.PrototypeMarshaller<R>) method.getResponseMarshaller();
    }

    int turns() {
        return turns.get();
    }

    /** The watch has delivered all events up to this revision. */
    long watchedRevision() {
        return watchedRevision;
    }

    /** The longest wait for a response or an event. */
    long worstMillis() {
        return TimeUnit.NANOSECONDS.toMillis(worstNanos.get());
    }

    @Override
    public String toString() {
        return "ordinary " + protocol + " client of " + keyspace;
    }

    @Override
    public void close() {
        channel.shutdownNow();
        http.shutdownNow();
    }
}
