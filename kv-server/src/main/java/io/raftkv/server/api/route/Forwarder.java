package io.raftkv.server.api.route;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.stub.ClientCalls;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Passes the calls of clients on to machines that have a replica of their keyspace; see {@link ForwardingService} for
 * the other end. It has its own connections, opened when they are first needed, so no client delays a message of Raft.
 * Thread-safe.
 *
 * <p>The calls to one machine share a connection, so on a slow link large calls delay the others, including lease
 * renewals.
 */
public final class Forwarder implements AutoCloseable {

    /** How much of a response may wait on this machine for a slow client, in addition to one message, if the other machine is near. */
    public static final int WINDOW_BYTES = 128 << 10;

    /** A call gets at most one window per round trip. So from this distance on, the window grows with it. */
    private static final Duration DISTANT = Duration.ofMillis(5);

    /** About 500 Mbit/s. More would cost memory, because a call that waits is charged its whole window. */
    private static final long BYTES_PER_MILLISECOND = 64 << 10;

    private static final int MAX_WINDOW_BYTES = 8 << 20;

    /** A connection is replaced only if its window is wrong by this factor, because measurements vary. */
    private static final int WINDOW_TOLERANCE = 4;

    static final String PROBE_PAGE = "/readyz/linearizable_read";

    private static final long FIRST_PAUSE_MILLIS = 10;
    private static final long LONGEST_PAUSE_MILLIS = 200;

    /** Reaches the peer ports of other machines. */
    public interface Network {
        /** Opens a channel on which each call may receive {@code windowBytes} before it is read. */
        ManagedChannel connect(String peerUrl, int windowBytes);

        /** Zero if it is not known. Must not block. */
        default Duration roundTrip(String peerUrl) {
            return Duration.ZERO;
        }

        /** Whether this machine has the memory for windows above {@link #WINDOW_BYTES}. Must not block. */
        default boolean allowsLargeWindows() {
            return true;
        }
    }

    private final RoutingTable table;
    private final Network network;
    private final LongSupplier clock;
    private final Function<Duration, CompletableFuture<Void>> timer;
    private final Duration electionTimeout;
    private final Duration timeout;
    private final LocalKeyspaces local;
    private final BackpressureNotices backpressureNotices;
    private final Map<String, Link> links = new ConcurrentHashMap<>();

    /** Connections that get no new calls. They are closed when their last one has ended. */
    private final Queue<Link> retired = new ConcurrentLinkedQueue<>();

    /** The limits for the forwarded calls of each group. */
    private final Map<Long, OpenCalls> limits = new ConcurrentHashMap<>();

    private final LongAdder forwarded = new LongAdder();
    private volatile boolean isClosed;

    /**
     * Connects to no machine yet.
     *
     * @param clock monotonic nanoseconds
     * @param timer completes after a time, without blocking a thread
     * @param electionTimeout a call waits three times as long for a replica that accepts it
     */
    public Forwarder(
            RoutingTable table,
            LocalKeyspaces local,
            Network network,
            LongSupplier clock,
            Function<Duration, CompletableFuture<Void>> timer,
            Duration electionTimeout) {
        this.table = table;
        this.network = network;
        this.electionTimeout = electionTimeout;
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
                                table.clusterIdOf(keyspace),
                                () -> table.peersOf(keyspace.group()),
                                open,
                                headers,
                                /* isDiverted= */ false));
    }

    /** The limit for the forwarded calls of a keyspace. */
    OpenCalls limitOf(Keyspace keyspace) {
        return limits.computeIfAbsent(keyspace.group(), group -> local.limitFor("the keyspace " + keyspace.name()));
    }

    /**
     * Forwards a call to the first of these peer URLs that accepts it. The caller must limit the number of calls.
     *
     * @param isDiverted whether the replica on this machine would serve it if it could
     */
    @SuppressWarnings("unchecked") // it sends only encoded messages, and reads requests only as protobuf messages
    <Q, A> ServerCall.Listener<Q> forward(
            long clusterId, Supplier<List<String>> urls, ServerCall<Q, A> call, Metadata headers, boolean isDiverted) {
        forwarded.increment();
        var replica = local.find(clusterId);
        long revision = Math.max(local.returned().of(clusterId), replica == null ? 0 : replica.revision());
        var route = new Relay.Route(clusterId, revision, isDiverted, new Search(urls));
        var relay = new Relay<Q>((ServerCall<Q, Object>) call, headers, route, local.returned(), backpressureNotices);
        relay.start();
        return relay;
    }

    /** Whether the replica at a peer URL accepts forwarded calls, and completes a linearizable read in time. Never fails. */
    CompletableFuture<Boolean> serves(long clusterId, String url, Duration within) {
        var request = PageRequest.newBuilder().setClusterId(clusterId).setUri(PROBE_PAGE);
        var page = new CompletableFuture<HttpAnswer>();
        var call =
                linkTo(url).channel().newCall(ForwardingGrpc.getPageMethod(), CallOptions.DEFAULT.withWaitForReady());
        ClientCalls.asyncUnaryCall(call, request.build(), receiverOf(page, page::completeExceptionally));
        var _ = timer.apply(within).thenRun(() -> call.cancel("no answer in time", null));
        return page.handle((answer, failure) -> failure == null && answer.status() == HttpURLConnection.HTTP_OK);
    }

    /**
     * Must be called every {@link Diversions#INTERVAL}. Ends the calls that a silent machine has, and replaces the connections whose
     * distance has changed.
     *
     * @return the calls that other machines have
     */
    List<Relay<?>> checkLinks() {
        var all = new ArrayList<>(retired);
        retired.removeIf(link -> {
            boolean isUnused = link.relays().isEmpty();
            if (isUnused) {
                link.channel().shutdown();
            }
            return isUnused;
        });
        new TreeMap<>(links).forEach((url, link) -> {
            all.add(link);
            int window = windowFor(url);
            if (Math.max(window, link.windowBytes()) / Math.min(window, link.windowBytes()) >= WINDOW_TOLERANCE
                    && retire(url, link)) {
                var _ = linkTo(url);
            }
        });
        all.forEach(Link::check);
        return all.stream().flatMap(link -> link.relays().stream()).toList();
    }

    /** Returns false if another thread has been faster. */
    private boolean retire(String url, Link link) {
        return links.remove(url, link) && retired.add(link);
    }

    private int windowFor(String url) {
        var roundTrip = network.roundTrip(url);
        return roundTrip.compareTo(DISTANT) < 0 || !network.allowsLargeWindows()
                ? WINDOW_BYTES
                : (int) Math.min(roundTrip.toMillis() * BYTES_PER_MILLISECOND, MAX_WINDOW_BYTES);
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
        PeerDiscoveryGrpc.newStub(linkTo(urls.getFirst()).channel())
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
                link -> ForwardingGrpc.newStub(link.channel())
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
         * that is down or silent.
         */
        void next(Consumer<Link> attempt, Runnable giveUp) {
            for (var url = untried.poll(); url != null && !isClosed; url = untried.poll()) {
                var link = linkTo(url);
                if (link.isUsable()) {
                    attempt.accept(link);
                    return;
                }
            }
            if (isClosed || clock.getAsLong() - giveUpAt > 0) {
                giveUp.run();
                return;
            }
            long pause = pauseMillis;
            pauseMillis = Math.min(2 * pause, LONGEST_PAUSE_MILLIS);
            var _ = timer.apply(Duration.ofMillis(pause)).thenRun(() -> {
                untried.addAll(urls.get());
                next(attempt, giveUp);
            });
        }
    }

    /** The connection to a machine, which connects unless it is connected. */
    private Link linkTo(String url) {
        var known = links.get(url);
        if (known == null) {
            forgetFormerMachines(); // this may be the new URL of a known machine
        } else if (known.windowBytes() >= WINDOW_TOLERANCE * WINDOW_BYTES && !network.allowsLargeWindows()) {
            retire(url, known); // as the next check of the links would, but a burst fills the budget long before that
        }
        var link = links.computeIfAbsent(url, absent -> {
            int window = windowFor(url);
            return new Link(network.connect(url, window), window, electionTimeout, now());
        });
        if (isClosed) {
            link.channel().shutdownNow();
        }
        link.connect(now());
        return link;
    }

    /** Closes the connections to URLs that no machine has any more, once their calls have ended. Does not block. */
    public void forgetFormerMachines() {
        if (links.isEmpty()) {
            return;
        }
        var current = table.peerUrls();
        links.forEach((url, link) -> {
            if (!current.contains(url)) {
                retire(url, link);
            }
        });
    }

    /** Drops the limits and revisions of keyspaces that were removed. Does not block. */
    public void forgetRemovedKeyspaces() {
        limits.keySet().removeIf(group -> !table.exists(group));
        local.returned().retain(table.clusterIds());
    }

    /** Closes the connections. */
    @Override
    public void close() {
        isClosed = true;
        Stream.concat(links.values().stream(), retired.stream())
                .forEach(link -> link.channel().shutdownNow());
    }
}
