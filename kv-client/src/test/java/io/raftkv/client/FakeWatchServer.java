package io.raftkv.client;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.client.proto.etcdserverpb.ResponseHeader;
import io.raftkv.client.proto.etcdserverpb.WatchCreateRequest;
import io.raftkv.client.proto.etcdserverpb.WatchGrpc;
import io.raftkv.client.proto.etcdserverpb.WatchRequest;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.client.proto.mvccpb.Event;
import io.raftkv.client.proto.mvccpb.KeyValue;
import io.raftkv.common.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A server whose history consists of one write to the key "a" at each revision. It sends one event at a time, and only
 * as fast as the client reads.
 */
final class FakeWatchServer extends WatchGrpc.WatchImplBase implements AutoCloseable {
    /** Large, so that only a few events fit between the client and the server. */
    private static final ByteString VALUE = ByteString.copyFrom(new byte[1 << 20]);

    private final Server server;
    private final Endpoint endpoint;
    private final List<Long> startRevisions = new CopyOnWriteArrayList<>();
    private final List<Watching> watches = new ArrayList<>();
    private final AtomicInteger sent = new AtomicInteger();
    private long revision;
    private long compacted;
    private long clusterId = 1;
    private ByteString value = VALUE;
    private long committed;
    private int failingReads;

    FakeWatchServer(long revision) {
        this.revision = revision;
        try {
            server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", FreePorts.pick()))
                    .addService(this)
                    .addService(new Reads())
                    .build()
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        endpoint = new Endpoint("127.0.0.1", server.getPort());
    }

    Endpoint endpoint() {
        return endpoint;
    }

    /** The first revision that each watch requested. */
    List<Long> startRevisions() {
        return startRevisions;
    }

    /** The number of events that were sent. */
    int sent() {
        return sent.get();
    }

    synchronized void writeTo(long newRevision) {
        revision = newRevision;
        watches.forEach(Watching::send);
    }

    synchronized void compact(long compactRevision) {
        compacted = compactRevision;
    }

    synchronized void setClusterId(long id) {
        clusterId = id;
    }

    /** Gives all revisions another value. */
    synchronized void rewriteHistory() {
        value = ByteString.copyFromUtf8("other");
    }

    /** Makes this server a member that lags: it applies these revisions only before it answers a linearizable read. */
    synchronized void lagBehind(long committedRevision) {
        committed = committedRevision;
    }

    synchronized void failReads(int count) {
        failingReads = count;
    }

    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> responses) {
        return new Watching((ServerCallStreamObserver<WatchResponse>) responses);
    }

    /** Returns when the connections are closed, so nothing that is written afterwards reaches a client. */
    @Override
    public void close() {
        try {
            server.shutdownNow().awaitTermination();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private WatchResponse.Builder response() {
        return WatchResponse.newBuilder().setHeader(header());
    }

    private ResponseHeader.Builder header() {
        return ResponseHeader.newBuilder().setClusterId(clusterId).setRevision(revision);
    }

    private KeyValue.Builder pairAt(long modRevision) {
        return KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8("a"))
                .setModRevision(modRevision)
                .setValue(value);
    }

    private final class Reads extends KVGrpc.KVImplBase {
        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> answer) {
            synchronized (FakeWatchServer.this) {
                if (!request.getSerializable() && committed > revision) {
                    writeTo(committed);
                }
                long asked = request.getRevision() == 0 ? revision : request.getRevision();
                if (failingReads-- > 0) {
                    answer.onError(Status.INTERNAL.asException());
                } else if (asked > revision || asked < compacted) {
                    var state = asked > revision ? "is a future revision" : "has been compacted";
                    answer.onError(Status.OUT_OF_RANGE
                            .withDescription("etcdserver: mvcc: required revision " + state)
                            .asException());
                } else {
                    answer.onNext(RangeResponse.newBuilder()
                            .setHeader(header())
                            .addKvs(pairAt(asked))
                            .build());
                    answer.onCompleted();
                }
            }
        }
    }

    private final class Watching implements StreamObserver<WatchRequest> {
        private final ServerCallStreamObserver<WatchResponse> call;
        private long next = Long.MAX_VALUE;
        private boolean isQuiet;

        Watching(ServerCallStreamObserver<WatchResponse> call) {
            this.call = call;
            call.setOnReadyHandler(this::send);
            call.setOnCancelHandler(() -> {});
        }

        @Override
        public void onNext(WatchRequest request) {
            synchronized (FakeWatchServer.this) {
                if (request.hasProgressRequest()) {
                    call.onNext(response().setWatchId(-1).build());
                    return;
                }
                create(request.getCreateRequest());
            }
        }

        private void create(WatchCreateRequest request) {
            startRevisions.add(request.getStartRevision());
            isQuiet = !request.getKey().toStringUtf8().equals("a");
            call.onNext(response().setCreated(true).build());
            next = request.getStartRevision() == 0 ? revision + 1 : request.getStartRevision();
            if (next < compacted) {
                call.onNext(response()
                        .setCanceled(true)
                        .setCompactRevision(compacted)
                        .build());
                return;
            }
            watches.add(this);
            send();
        }

        void send() {
            synchronized (FakeWatchServer.this) {
                while (next <= revision && !isQuiet && call.isReady()) {
                    var pair = pairAt(next++);
                    call.onNext(
                            response().addEvents(Event.newBuilder().setKv(pair)).build());
                    sent.incrementAndGet();
                }
            }
        }

        @Override
        public void onError(Throwable gone) {}

        @Override
        public void onCompleted() {}
    }
}
