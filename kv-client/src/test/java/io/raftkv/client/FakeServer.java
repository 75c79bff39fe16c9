package io.raftkv.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.raftkv.client.proto.etcdserverpb.AlarmMember;
import io.raftkv.client.proto.etcdserverpb.AlarmRequest;
import io.raftkv.client.proto.etcdserverpb.AlarmResponse;
import io.raftkv.client.proto.etcdserverpb.AlarmType;
import io.raftkv.client.proto.etcdserverpb.DefragmentRequest;
import io.raftkv.client.proto.etcdserverpb.DefragmentResponse;
import io.raftkv.client.proto.etcdserverpb.HashKVRequest;
import io.raftkv.client.proto.etcdserverpb.HashKVResponse;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.MaintenanceGrpc;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.PutResponse;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.client.proto.etcdserverpb.SnapshotRequest;
import io.raftkv.client.proto.etcdserverpb.SnapshotResponse;
import io.raftkv.client.proto.etcdserverpb.StatusRequest;
import io.raftkv.client.proto.etcdserverpb.StatusResponse;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.TxnResponse;
import io.raftkv.client.proto.raftkv.OpenSessionRequest;
import io.raftkv.client.proto.raftkv.OpenSessionResponse;
import io.raftkv.client.proto.raftkv.SessionGrpc;
import io.raftkv.common.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;

/** A server that treats each request as the test specifies, and records the requests. */
public final class FakeServer extends KVGrpc.KVImplBase implements AutoCloseable {

    /** How the server treats a request. */
    public enum Behaviour {
        ANSWERS,
        DOES_IT_AND_DIES,
        DOES_IT_AND_STAYS_SILENT,
        DOES_IT_AND_LOSES_LEADERSHIP,
        DOES_IT_AND_HAS_NO_ROOM_FOR_THE_ANSWER,
        DIES,
        STAYS_SILENT,
        HAS_NO_LEADER,
        HAS_TOO_MANY_REQUESTS,
        REFUSES,
        LACKS_SPACE,
        IS_DOWN
    }

    /** The content of the snapshot that this server sends. */
    public static final ByteString SNAPSHOT = ByteString.copyFromUtf8("abc");

    private static final String SNAPSHOT_DIGEST = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";
    private static final int SNAPSHOT_PART_BYTES = 10;

    private final int port;
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final List<Message> messages = new CopyOnWriteArrayList<>();
    private final List<Metadata> headers = new CopyOnWriteArrayList<>();
    private final Queue<Behaviour> firstGenerators = new ConcurrentLinkedQueue<>();
    private final Behaviour generator;
    private Server server;

    private FakeServer(Behaviour generator) {
        this.generator = generator;
        this.server = listen(FreePorts.pick());
        this.port = server.getPort();
    }

    public static FakeServer that(Behaviour generator) {
        var server = new FakeServer(generator);
        if (generator == Behaviour.IS_DOWN) {
            server.stop();
        }
        return server;
    }

    private Server listen(int port) {
        try {
            return NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", port))
                    .addService(this)
                    .addService(new Maintenance())
                    .addService(new Sessions())
                    .intercept(new HeaderCollector())
                    .build()
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public Endpoint endpoint() {
        return new Endpoint("127.0.0.1", port);
    }

    /** Treats the next requests in these ways, one each, and later ones as usual. */
    FakeServer after(Behaviour... generators) {
        firstGenerators.addAll(List.of(generators));
        return this;
    }

    /** From now on the server refuses connections. */
    void stop() {
        try {
            server.shutdownNow().awaitTermination();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    void restart() {
        server = listen(port);
    }

    /** The names of all received requests. */
    List<String> requests() {
        return requests;
    }

    /** The messages of all received requests. */
    public List<Message> messages() {
        return messages;
    }

    List<Metadata> headers() {
        return headers;
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> answer) {
        serve("put", request, PutResponse.getDefaultInstance(), answer);
    }

    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> answer) {
        serve("range", request, RangeResponse.getDefaultInstance(), answer);
    }

    @Override
    public void txn(TxnRequest request, StreamObserver<TxnResponse> answer) {
        serve("txn", request, TxnResponse.getDefaultInstance(), answer);
    }

    private <T> void serve(String name, Message request, T response, StreamObserver<T> answer) {
        messages.add(request);
        requests.add(name);
        switch (Objects.requireNonNullElse(firstGenerators.poll(), generator)) {
            case ANSWERS -> {
                answer.onNext(response);
                answer.onCompleted();
            }
            case DOES_IT_AND_DIES, DIES, IS_DOWN -> server.shutdownNow();
            case DOES_IT_AND_STAYS_SILENT, STAYS_SILENT -> {}
            case DOES_IT_AND_LOSES_LEADERSHIP -> fail(answer, Status.UNAVAILABLE, "etcdserver: leader changed");
            case DOES_IT_AND_HAS_NO_ROOM_FOR_THE_ANSWER ->
                fail(
                        answer,
                        Status.UNKNOWN,
                        "etcdserver: the request was executed, but its response is too large to send");
            case HAS_NO_LEADER -> fail(answer, Status.UNAVAILABLE, "etcdserver: no leader");
            case HAS_TOO_MANY_REQUESTS -> fail(answer, Status.RESOURCE_EXHAUSTED, "etcdserver: too many requests");
            case REFUSES -> fail(answer, Status.INVALID_ARGUMENT, "etcdserver: key is not provided");
            case LACKS_SPACE -> {
                var trailers = new Metadata();
                trailers.put(Metadata.Key.of("raftkv-effect", Metadata.ASCII_STRING_MARSHALLER), "none");
                answer.onError(Status.RESOURCE_EXHAUSTED
                        .withDescription("etcdserver: mvcc: database space exceeded")
                        .asException(trailers));
            }
        }
    }

    private static void fail(StreamObserver<?> answer, Status status, String text) {
        answer.onError(status.withDescription(text).asException());
    }

    @Override
    public void close() {
        stop();
    }

    /** Answers status requests, so that the client can see that the server is up. */
    private final class Maintenance extends MaintenanceGrpc.MaintenanceImplBase {
        @Override
        public void status(StatusRequest request, StreamObserver<StatusResponse> answer) {
            answer.onNext(StatusResponse.getDefaultInstance());
            answer.onCompleted();
        }

        /** Always has one alarm. */
        @Override
        public void alarm(AlarmRequest request, StreamObserver<AlarmResponse> answer) {
            var alarm = AlarmMember.newBuilder().setMemberID(5).setAlarm(AlarmType.NOSPACE);
            serve("alarm", request, AlarmResponse.newBuilder().addAlarms(alarm).build(), answer);
        }

        @Override
        public void defragment(DefragmentRequest request, StreamObserver<DefragmentResponse> answer) {
            serve("defragment", request, DefragmentResponse.getDefaultInstance(), answer);
        }

        @Override
        public void hashKV(HashKVRequest request, StreamObserver<HashKVResponse> answer) {
            var response = HashKVResponse.newBuilder().setHash(9).setHashRevision(request.getRevision());
            serve("hashKV", request, response.build(), answer);
        }

        /** Sends {@link #SNAPSHOT} with its digest, which breaks off early unless the server answers everything. */
        @Override
        public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> answer) {
            var all = SNAPSHOT.concat(ByteString.fromHex(SNAPSHOT_DIGEST));
            int end = generator == Behaviour.ANSWERS ? all.size() : all.size() - 1;
            for (int at = 0; at < end; at += SNAPSHOT_PART_BYTES) {
                answer.onNext(SnapshotResponse.newBuilder()
                        .setBlob(all.substring(at, Math.min(end, at + SNAPSHOT_PART_BYTES)))
                        .setVersion("3.7.0")
                        .build());
            }
            answer.onCompleted();
        }
    }

    /** Opens the session 7, unless the server refuses everything. */
    private final class Sessions extends SessionGrpc.SessionImplBase {
        @Override
        public void open(OpenSessionRequest request, StreamObserver<OpenSessionResponse> answer) {
            if (generator == Behaviour.REFUSES) {
                fail(answer, Status.UNIMPLEMENTED, "unknown service raftkv.client.Session");
                return;
            }
            answer.onNext(OpenSessionResponse.newBuilder().setId(7).build());
            answer.onCompleted();
        }
    }

    private final class HeaderCollector implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata callHeaders, ServerCallHandler<Q, A> next) {
            headers.add(callHeaders);
            return next.startCall(call, callHeaders);
        }
    }
}
