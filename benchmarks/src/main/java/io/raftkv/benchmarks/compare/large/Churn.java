package io.raftkv.benchmarks.compare.large;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.raftkv.client.proto.etcdserverpb.CompactionRequest;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeRequest;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseGrpc;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.WatchCreateRequest;
import io.raftkv.client.proto.etcdserverpb.WatchGrpc;
import io.raftkv.client.proto.etcdserverpb.WatchRequest;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * The requests of a busy Kubernetes cluster of constant size: heartbeats of nodes, events that end with their leases, and pods that
 * are updated, deleted and replaced. One watch follows all keys. For use by one thread.
 */
final class Churn implements AutoCloseable {
    static final Pods PODS = new Pods(20_000, 2_000);
    static final int TICKS_PER_SECOND = 50;

    private static final int NODES = 1_000;
    private static final int SMALL_VALUE_BYTES = 500;
    private static final int EVENT_SECONDS = 180;
    private static final int TICKS_PER_LEASE = 10 * TICKS_PER_SECOND;
    private static final int TICKS_PER_LISTING = 10;

    /** The requests whose latencies are reported together. */
    enum Kind {
        WRITE,
        GET,
        LIST
    }

    private final PodClient client;
    private final KVGrpc.KVFutureStub kv;
    private final SplittableRandom random = new SplittableRandom(1);
    private final Map<Kind, Recorder> micros = new EnumMap<>(Kind.class);
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private final LongAdder events = new LongAdder();

    /** The numbers of the pods that exist. A random one is replaced, so some live long. */
    private final int[] pods = IntStream.range(0, PODS.count()).toArray();

    private int ticks;
    private long lease;
    private long revisionAtLastCompaction;

    /** Waits for the server, and creates the pods. */
    Churn(String endpoint) throws IOException, InterruptedException {
        PodClient.awaitRevision(endpoint, PODS, 1);
        client = new PodClient(endpoint, PODS);
        kv = KVGrpc.newFutureStub(client.channel());
        for (Kind kind : Kind.values()) {
            micros.put(kind, new Recorder(3));
        }
        client.load();
        var everything = WatchCreateRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("/"))
                .setRangeEnd(Pods.end("/"))
                .setPrevKv(true);
        WatchGrpc.newStub(client.channel())
                .watch(new EventCounter())
                .onNext(WatchRequest.newBuilder().setCreateRequest(everything).build());
    }

    /**
     * Sends the requests of one tick, without waiting for their responses.
     *
     * @throws IOException if an earlier request has failed
     */
    void tick() throws IOException {
        if (failure.get() != null) {
            throw new IOException("a request has failed: " + failure.get(), failure.get());
        }
        if (ticks % TICKS_PER_LEASE == 0) {
            var grant = LeaseGrantRequest.newBuilder().setTTL(EVENT_SECONDS).build();
            lease = LeaseGrpc.newBlockingStub(client.channel())
                    .leaseGrant(grant)
                    .getID();
        }
        time(
                Kind.GET,
                () -> kv.range(
                        RangeRequest.newBuilder().setKey(Pods.key(anyPod())).build()));
        if (ticks % TICKS_PER_LISTING == 0) {
            time(
                    Kind.LIST,
                    () -> kv.range(PodClient.prefix(Pods.namespace(anyPod())).build()));
        }
        for (int i = 2 * ticks; i < 2 * ticks + 2; i++) {
            put(small("/registry/leases/node-" + i % NODES).build());
            put(small("/registry/events/ns-" + random.nextInt(Pods.NAMESPACES) + "/" + i)
                    .setLease(lease)
                    .build());
            put(PODS.put(anyPod()));
        }
        int replaced = random.nextInt(pods.length);
        var deletion =
                DeleteRangeRequest.newBuilder().setKey(Pods.key(pods[replaced])).build();
        time(Kind.WRITE, () -> kv.deleteRange(deletion));
        pods[replaced] = PODS.count() + ticks++;
        put(PODS.put(pods[replaced]));
    }

    /** Compacts to the revision at the previous call, as Kubernetes does. */
    void compact() {
        if (revisionAtLastCompaction > 0) {
            time(
                    Kind.WRITE,
                    () -> kv.compact(CompactionRequest.newBuilder()
                            .setRevision(revisionAtLastCompaction)
                            .build()));
        }
        revisionAtLastCompaction = client.revision();
    }

    /** The latencies since the previous call, in microseconds. */
    Histogram takeLatencies(Kind kind) {
        return Objects.requireNonNull(micros.get(kind)).getIntervalHistogram();
    }

    /** How many events the watch has received. */
    long events() {
        return events.sum();
    }

    private int anyPod() {
        return pods[random.nextInt(pods.length)];
    }

    private PutRequest.Builder small(String key) {
        var value = new byte[SMALL_VALUE_BYTES];
        random.nextBytes(value);
        return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(ByteString.copyFrom(value));
    }

    private void put(PutRequest request) {
        time(Kind.WRITE, () -> kv.put(request));
    }

    private void time(Kind kind, Supplier<ListenableFuture<?>> request) {
        long begin = System.nanoTime();
        var response = request.get();
        response.addListener(
                () -> {
                    Objects.requireNonNull(micros.get(kind)).recordValue((System.nanoTime() - begin) / 1_000);
                    if (response.state() == Future.State.FAILED) {
                        failure.compareAndSet(null, response.exceptionNow());
                    }
                },
                Runnable::run);
    }

    @Override
    public void close() {
        client.close();
    }

    private final class EventCounter implements StreamObserver<WatchResponse> {
        @Override
        public void onNext(WatchResponse response) {
            events.add(response.getEventsCount());
            if (response.getCanceled()) {
                onCompleted();
            }
        }

        @Override
        public void onError(Throwable cause) {
            failure.compareAndSet(null, cause);
        }

        @Override
        public void onCompleted() {
            onError(new IOException("the server has ended the watch"));
        }
    }
}
