package io.raftkv.server.api.route;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.server.api.admission.OpenCalls;
import io.raftkv.server.catalog.Keyspace;
import io.raftkv.server.observe.HttpAnswer;
import io.raftkv.server.proto.ForwardingGrpc;
import io.raftkv.server.proto.LeaseTimeAnswer;
import io.raftkv.server.proto.LeaseTimeRequest;
import io.raftkv.server.proto.PageAnswer;
import io.raftkv.server.proto.PageRequest;
import io.raftkv.server.proto.PeerDiscoveryGrpc;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes the calls of clients on to machines that have a replica of their keyspace; see {@link ForwardingService} for
 * the other end. It has its own connections, opened when they are first needed, so no client delays a message of Raft.
 * Thread-safe.
 *
 * <p>The calls to one machine share a connection, so on a slow link large calls delay the others, including lease
 * renewals.
 */
public final class Forwarder implements AutoCloseable {

    /** How much of a response may wait on this machine for a slow client, in addition to one message. */
    public static final int WINDOW_BYTES = 128 << 10;

    static final String PROBE_PAGE = "/readyz/linearizable_read";

    /** gRPC alone would wait up to two minutes before it connects again. */
    private static final long RECONNECT_NANOS = Duration.ofSeconds(1).toNanos();

    private static final long FIRST_PAUSE_MILLIS = 10;
    private static final long LONGEST_PAUSE_MILLIS = 200;

    /** A connection to a machine, and when it was last told to connect again. */
    private record Link(ManagedChannel channel, AtomicLong resetAt) {}

    private final RoutingTable table;
    private final Function<String, ManagedChannel> connect;
    private final LongSupplier clock;
    private final Function<Duration, CompletableFuture<Void>> timer;
    private final Duration timeout;
    private final LocalKeyspaces local;
    private final BackpressureNotices backpressureNotices;
    private final Map<String, Link> links = new ConcurrentHashMap<>();

    /** The limits for the forwarded calls of each group. */
    private final Map<Long, OpenCalls> limits = new ConcurrentHashMap<>();

    private final LongAdder forwarded = new LongAdder();
    private volatile boolean isClosed;

    /**
     * Connects to no machine yet.
     *
     * @param connect opens a channel to a peer URL, with a window of {@link #WINDOW_BYTES}
     * @param clock monotonic nanoseconds
     * @param timer completes after a time, without blocking a thread
     * @param electionTimeout a call waits three times as long for a replica that accepts it
     */
    public Forwarder(
            RoutingTable table,
            LocalKeyspaces local,
            Function<String, ManagedChannel> connect,
            LongSupplier clock,
            Function<Duration, CompletableFuture<Void>> timer,
            Duration electionTimeout) {
        this.table = table;
        this.connect = connect;
        this.clock = clock;
        this.timer = timer;
        this.timeout = Duration.ofNanos(3 * electionTimeout.toNanos());
        this.local = local;
        this.backpressureNotices = new BackpressureNotices(timer);
    }

    /** Registers the meters of forwarded calls and their connections. */
    public void register(MeterRegistry registry) {
        FunctionCounter.builder("raftkv.keyspaces.forwarded", forwarded, LongAdder::sum)
                .description("Calls of clients that this machine has passed on to one with a replica of their keyspace")
                .register(registry);
        Gauge.builder("raftkv.keyspaces.forwarding.connections", links::size)
                .description("Connections for forwarded calls, including those that are being opened")
                .register(registry);
    }

    /** Forwards a call whose response marshaller accepts encoded messages. */
    <Q, A> ServerCall.Listener<Q> forward(Keyspace keyspace, ServerCall<Q, A> call, Metadata headers) {
        return limitOf(keyspace)
                .interceptCall(
                        call,
                        headers,
                        (open, same) -> forward(
                                table.clusterIdOf(keyspace), () -> table.peersOf(keyspace.group()), open, headers));
    }

    /** The limit for the forwarded calls of a keyspace. */
    OpenCalls limitOf(Keyspace keyspace) {
        return limits.computeIfAbsent(keyspace.group(), group -> local.limitFor("the keyspace " + keyspace.name()));
    }

    /** Forwards a call to the first of these peer URLs that accepts it. The caller must limit the number of calls. */
    @SuppressWarnings("unchecked") // it sends only encoded messages, and reads requests only as protobuf messages
    <Q, A> ServerCall.Listener<Q> forward(
            long clusterId, Supplier<List<String>> urls, ServerCall<Q, A> call, Metadata headers) {
        forwarded.increment();
        var relay =
                new Relay<Q>((ServerCall<Q, Object>) call, headers, clusterId, new Search(urls), backpressureNotices);
        relay.start();
        return relay;
    }

    /** Whether the replica at a peer URL accepts forwarded calls, and completes a linearizable read in time. Never fails. */
    CompletableFuture<Boolean> serves(long clusterId, String url, Duration within) {
        var request = PageRequest.newBuilder().setClusterId(clusterId).setUri(PROBE_PAGE);
        var page = new CompletableFuture<HttpAnswer>();
        ForwardingGrpc.newStub(channelTo(url))
                .withWaitForReady()
                .withDeadlineAfter(within)
                .page(request.build(), receiverOf(page, page::completeExceptionally));
        return page.handle((answer, failure) -> failure == null && answer.status() == HttpURLConnection.HTTP_OK);
    }

    /** Monotonic nanoseconds. */
    long now() {
        return clock.getAsLong();
    }

    /** A page of another machine's replica. Fails if none answers in time. */
    CompletableFuture<HttpAnswer> page(Keyspace keyspace, String uri) {
        var request = PageRequest.newBuilder()
                .setClusterId(table.clusterIdOf(keyspace))
                .setUri(uri)
                .build();
        var answer = new CompletableFuture<HttpAnswer>();
        askForPage(request, new Search(() -> table.peersOf(keyspace.group())), answer);
        return answer;
    }

    /** Asks a machine for the remaining seconds of a lease in a keyspace. Fails if it does not answer in time. */
    public CompletableFuture<Long> leaseTime(long machine, long clusterId, long lease) {
        var urls = table.addressesOf(machine);
        if (urls.isEmpty()) {
            return CompletableFuture.failedFuture(new IllegalStateException("that machine is no member"));
        }
        var request = LeaseTimeRequest.newBuilder()
                .setClusterId(clusterId)
                .setLease(lease)
                .build();
        var answer = new CompletableFuture<Long>();
        PeerDiscoveryGrpc.newStub(channelTo(urls.getFirst()))
                .withWaitForReady()
                .withDeadlineAfter(timeout)
                .leaseTime(request, new StreamObserver<>() {
                    @Override
                    public void onNext(LeaseTimeAnswer time) {
                        answer.complete(time.getSecondsLeft());
                    }

                    @Override
                    public void onError(Throwable failure) {
                        answer.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {}
                });
        return answer;
    }

    private void askForPage(PageRequest request, Search search, CompletableFuture<HttpAnswer> answer) {
        search.next(
                channel -> ForwardingGrpc.newStub(channel)
                        .withDeadlineAfter(timeout)
                        .page(request, receiverOf(answer, failure -> askForPage(request, search, answer))),
                () -> answer.completeExceptionally(new TimeoutException()));
    }

    private static StreamObserver<PageAnswer> receiverOf(
            CompletableFuture<HttpAnswer> answer, Consumer<Throwable> onFailure) {
        return new StreamObserver<>() {
            @Override
            public void onNext(PageAnswer page) {
                answer.complete(new HttpAnswer(page.getStatus(), page.getContentType(), page.getBody()));
            }

            @Override
            public void onError(Throwable failure) {
                onFailure.accept(failure);
            }

            @Override
            public void onCompleted() {}
        };
    }

    /**
     * Tries the machines of a keyspace in turn, again and again, until the timeout has expired. One step at a time.
     */
    final class Search {
        private final Supplier<List<String>> urls;
        private final long giveUpAt = clock.getAsLong() + timeout.toNanos();
        private final Queue<String> untried;
        private long pauseMillis = FIRST_PAUSE_MILLIS;

        Search(Supplier<List<String>> urls) {
            this.urls = urls;
            this.untried = new ArrayDeque<>(urls.get());
        }

        /**
         * Finds the next machine, now or later. Only established connections count, so that no call waits for a machine
         * that is down.
         */
        void next(Consumer<ManagedChannel> attempt, Runnable giveUp) {
            for (var url = untried.poll(); url != null && !isClosed; url = untried.poll()) {
                var channel = connected(url);
                if (channel != null) {
                    attempt.accept(channel);
                    return;
                }
            }
            if (isClosed || clock.getAsLong() - giveUpAt > 0) {
                giveUp.run();
                return;
            }
            long pause = pauseMillis;
            pauseMillis = Math.min(2 * pause, LONGEST_PAUSE_MILLIS);
            var unused = timer.apply(Duration.ofMillis(pause)).thenRun(() -> {
                untried.addAll(urls.get());
                next(attempt, giveUp);
            });
        }
    }

    /** The connection to a machine; null if there is none yet, in which case one is being opened. */
    private @Nullable ManagedChannel connected(String url) {
        var channel = channelTo(url);
        return channel.getState(/* requestConnection= */ false) == ConnectivityState.READY ? channel : null;
    }

    /** The channel to a machine, which connects unless it is connected. */
    private ManagedChannel channelTo(String url) {
        if (!links.containsKey(url)) {
            forgetFormerMachines(); // this may be the new URL of a known machine
        }
        var link =
                links.computeIfAbsent(url, absent -> new Link(connect.apply(url), new AtomicLong(clock.getAsLong())));
        if (isClosed) {
            link.channel().shutdownNow();
        }
        var state = link.channel().getState(/* requestConnection= */ true);
        if (state == ConnectivityState.TRANSIENT_FAILURE
                && clock.getAsLong() - link.resetAt().get() > RECONNECT_NANOS) {
            link.resetAt().set(clock.getAsLong());
            link.channel().resetConnectBackoff();
        }
        return link.channel();
    }

    /** Closes the connections to URLs that no machine has any more, once their calls have ended. Does not block. */
    public void forgetFormerMachines() {
        if (links.isEmpty()) {
            return;
        }
        var current = table.peerUrls();
        links.forEach((url, link) -> {
            if (!current.contains(url) && links.remove(url, link)) {
                link.channel().shutdown();
            }
        });
    }

    /** Drops the limits of keyspaces that were removed. Does not block. */
    public void forgetRemovedKeyspaces() {
        limits.keySet().removeIf(group -> !table.exists(group));
    }

    /** Closes the connections. */
    @Override
    public void close() {
        isClosed = true;
        links.values().forEach(link -> link.channel().shutdownNow());
    }
}
