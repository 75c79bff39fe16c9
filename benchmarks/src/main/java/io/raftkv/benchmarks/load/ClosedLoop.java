package io.raftkv.benchmarks.load;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.raftkv.benchmarks.compare.Measurement;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.HdrHistogram.ConcurrentHistogram;
import org.jspecify.annotations.Nullable;

/**
 * Clients that each perform one operation after another, waiting for each response, on any servers with etcd's API.
 * This measures the throughput at a given concurrency. The latencies do not apply to loads that do not wait for
 * responses.
 *
 * <p>Values are random bytes, which servers cannot compress.
 */
public final class ClosedLoop implements AutoCloseable {

    private static final long MAX_LATENCY_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long RETRY_AFTER_MILLIS = 50;

    /** How long a client may wait for a response before the entire measurement fails. */
    private static final long MAX_WAIT_SECONDS = 30;

    /** More than the window of a compressor. */
    private static final int RANDOM_BYTES = 1 << 20;

    private final List<ManagedChannel> channels = new ArrayList<>();
    private final ScheduledExecutorService afterError = Executors.newSingleThreadScheduledExecutor();
    private final ByteString[] keys;
    private final ByteString randomBytes;
    private final int valueBytes;
    private final int endpoints;

    /** The ways to the servers, which the clients take in turn. */
    private List<? extends Channel> routes = channels;

    private volatile @Nullable Throwable lastFailure;

    /**
     * A keyspace at one server.
     *
     * @param endpoint the position of the server among the endpoints
     */
    public record Route(String keyspace, int endpoint) {}

    /**
     * The clients connect on first use.
     *
     * @param endpoints {@code host:port} of each server
     * @param connections the number of connections, which the clients share, distributed over the endpoints
     * @param keys the number of keys
     * @param valueBytes the size of a value
     */
    public ClosedLoop(List<String> endpoints, int connections, int keys, int valueBytes) {
        for (int i = 0; i < connections; i++) {
            channels.add(NettyChannelBuilder.forTarget(endpoints.get(i % endpoints.size()))
                    .usePlaintext()
                    .directExecutor()
                    .disableRetry()
                    .build());
        }
        this.keys = IntStream.range(0, keys).mapToObj(ClosedLoop::key).toArray(ByteString[]::new);
        byte[] bytes = new byte[RANDOM_BYTES + valueBytes];
        new Random(valueBytes).nextBytes(bytes);
        this.randomBytes = UnsafeByteOperations.unsafeWrap(bytes);
        this.valueBytes = valueBytes;
        this.endpoints = endpoints.size();
    }

    /** Distributes the clients of later runs over these routes. There must be a connection to each endpoint. */
    public void use(List<Route> newRoutes) {
        var ways = new ArrayList<Channel>();
        for (int first = 0; first + endpoints <= channels.size(); first += endpoints) {
            for (Route route : newRoutes) {
                var headers = new Metadata();
                headers.put(Metadata.Key.of("raftkv-keyspace", Metadata.ASCII_STRING_MARSHALLER), route.keyspace());
                ways.add(ClientInterceptors.intercept(
                        channels.get(first + route.endpoint()), MetadataUtils.newAttachHeadersInterceptor(headers)));
            }
        }
        routes = ways;
    }

    /** The key with this number, which is from 0 to the number of keys, exclusive. */
    public static ByteString key(int number) {
        return ByteString.copyFromUtf8(String.format("key-%08d", number));
    }

    /**
     * Runs {@code clients} on random keys for {@code duration}, after a {@code warmUp} that does not count. Returns
     * when all clients have received their last responses.
     */
    public Measurement run(LoadWorkload workload, int clients, Duration warmUp, Duration duration)
            throws InterruptedException {
        long begin = System.nanoTime() + warmUp.toNanos();
        long end = begin + duration.toNanos();
        var run = new Run(workload, begin);
        List<Client> working = new ArrayList<>();
        for (int i = 0; i < clients; i++) {
            var random = new SplittableRandom(i);
            working.add(new Client(
                    run, i, random, () -> System.nanoTime() < end ? random.nextInt(keys.length) : Client.NO_MORE));
        }
        run.work(working);
        return run.result(end);
    }

    /** Puts every key once, with this many clients. */
    public Measurement fill(int clients) throws InterruptedException {
        var run = new Run(LoadWorkload.PUT, System.nanoTime());
        var next = new AtomicInteger();
        List<Client> working = new ArrayList<>();
        for (int i = 0; i < clients; i++) {
            working.add(new Client(run, i, new SplittableRandom(i), () -> {
                int key = next.getAndIncrement();
                return key < keys.length ? key : Client.NO_MORE;
            }));
        }
        run.work(working);
        return run.result(System.nanoTime());
    }

    /** Why the latest failed operation has failed, if there was one. */
    Optional<Throwable> lastFailure() {
        return Optional.ofNullable(lastFailure);
    }

    @Override
    public void close() {
        afterError.shutdownNow(); // first, so that cancelled calls are not repeated
        channels.forEach(ManagedChannel::shutdownNow);
    }

    /** The state of a measurement. */
    private static final class Run {
        private final LoadWorkload workload;
        private final long begin;
        private final ConcurrentHistogram latencies = new ConcurrentHistogram(MAX_LATENCY_NANOS, 3);
        private final AtomicLong errors = new AtomicLong();

        /** Requests from the warm-up that were answered after it. They have a latency, but do not add to the throughput. */
        private final AtomicLong carriedOver = new AtomicLong();

        Run(LoadWorkload workload, long begin) {
            this.workload = workload;
            this.begin = begin;
        }

        void work(List<Client> clients) throws InterruptedException {
            clients.forEach(Client::next);
            for (var client : clients) {
                client.awaitEnd();
            }
        }

        Measurement result(long end) {
            return Measurement.of(latencies, errors.get(), end - begin)
                    .withOperations(latencies.getTotalCount() - carriedOver.get());
        }
    }

    /** Chooses the next key. */
    private interface Keys {
        int next();
    }

    private final class Client implements LoadWorkload.Outcome {

        /** Returned by {@link Keys} when a client must stop. */
        private static final int NO_MORE = -1;

        private final Run run;
        private final KVGrpc.KVStub stub;
        private final SplittableRandom random;
        private final Keys keysToUse;
        private final CountDownLatch done = new CountDownLatch(1);
        private volatile long sentAt;

        Client(Run run, int number, SplittableRandom random, Keys keysToUse) {
            this.run = run;
            this.stub = KVGrpc.newStub(routes.get(number % routes.size()));
            this.random = random;
            this.keysToUse = keysToUse;
        }

        void next() {
            int key = keysToUse.next();
            if (key == NO_MORE) {
                done.countDown();
                return;
            }
            sentAt = System.nanoTime();
            run.workload.begin(stub, keys[key], value(), random, this);
        }

        /** A different value each time, so that consecutive values in a file cannot be compressed either. */
        private ByteString value() {
            int from = random.nextInt(RANDOM_BYTES);
            return randomBytes.substring(from, from + valueBytes);
        }

        /**
         * Regularly checks whether the response is late, which costs less than a deadline for each call.
         *
         * @throws IllegalStateException if there was no response for {@value #MAX_WAIT_SECONDS} seconds
         */
        void awaitEnd() throws InterruptedException {
            while (!done.await(1, TimeUnit.SECONDS)) {
                if (System.nanoTime() - sentAt > TimeUnit.SECONDS.toNanos(MAX_WAIT_SECONDS)) {
                    throw new IllegalStateException("the server "
                            + stub.getChannel().authority() + " has not answered for " + MAX_WAIT_SECONDS + " s");
                }
            }
        }

        @Override
        public void answered() {
            // Without the latencies of requests from the warm-up, a stall that began there would be hidden.
            long now = System.nanoTime();
            if (now >= run.begin) {
                run.latencies.recordValue(Math.min(now - sentAt, MAX_LATENCY_NANOS));
                if (sentAt < run.begin) {
                    run.carriedOver.incrementAndGet();
                }
            }
        }

        @Override
        public void completed() {
            next();
        }

        @Override
        public void failed(Throwable cause) {
            lastFailure = cause;
            run.errors.incrementAndGet();
            if (!afterError.isShutdown()) {
                var _ = afterError.schedule(this::next, RETRY_AFTER_MILLIS, TimeUnit.MILLISECONDS);
            }
        }
    }
}
