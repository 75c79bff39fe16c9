package io.raftkv.raft.transport;

import static io.raftkv.raft.transport.GrpcTransportConfig.hex;

import io.grpc.Status;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.raftkv.common.Backoff;
import io.raftkv.raft.internal.transport.Addresses;
import io.raftkv.raft.internal.transport.Lane;
import io.raftkv.raft.internal.transport.RoutedMessageCodec;
import io.raftkv.raft.internal.transport.SendMethod;
import io.raftkv.raft.internal.transport.TransportContext;
import io.raftkv.raft.internal.transport.proto.RaftProto;
import io.raftkv.raft.transport.PeerMeters.DropReason;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One lane to one peer. It keeps a stream open, reconnects when necessary, and sends messages.
 *
 * <p>gRPC calls are not thread-safe, and gRPC passes each write to the connection's own thread anyway. So senders only
 * add their message to a queue, and at most one task at a time empties the queue on the connection's event loop. For a
 * sender, this costs one addition to a concurrent queue and two to a counter; only the first message of a batch wakes
 * the loop. All writes of one task share one flush, so a batch needs about one system call. Encoding also happens on
 * the event loop, which is the thread with the least work.
 *
 * <p>Without a stream, messages are dropped, not kept. They would be outdated when the peer is reached again, and the
 * algorithm repeats what is still relevant.
 *
 * <p>Each attempt looks up the peer's name and tries all of its addresses, starting with the one that worked last.
 * Every failure, even an unexpected exception, is logged once and followed by another attempt.
 *
 * <p>When the peer's address changes, messages still go to the old address until the new one answers, because an
 * address may be changed before the server has moved.
 */
final class PeerLink {

    private static final Logger log = LoggerFactory.getLogger(PeerLink.class);

    /** How long a replaced stream stays open for messages that are still on their way. */
    private static final long REPLACED_STREAM_MILLIS = 1_000;

    /**
     * The pauses before the first attempts after a lasting connection broke, which find out whether the peer has died. There are several,
     * because a dying process may close its port last, and its last messages may arrive after the first refusal.
     */
    private static final List<Long> PROBE_PAUSES_MILLIS = List.of(0L, 5L, 20L, 50L);

    /**
     * What the lanes to one peer share.
     *
     * @param ownAddress where a peer that does not know this server should answer; empty if it should not
     */
    record Route(long peer, EventLoop loop, Supplier<String> ownAddress, TransportContext context) {}

    /** The progress towards a new stream. An older stream may carry the messages meanwhile. */
    private sealed interface State {}

    /** No new stream is needed, or no address is known. */
    private record Idle() implements State {}

    /** The next attempt is scheduled. */
    private record Waiting(Future<?> retry) implements State {}

    /** The peer's name is being looked up. */
    private record LookingUp(CompletionStage<?> lookup) implements State {}

    /** A stream waits for the peer's Welcome. */
    private record Opening(OutgoingStream attempt, InetSocketAddress address) implements State {}

    private record Closed() implements State {}

    private final long peer;
    private final Lane lane;

    private record Queued(RoutedMessage routed, Map<Long, Long> nonces) {}

    private final RoutedMessageCodec encoder;
    private final PeerMeters meters;
    private final LinkLog linkLog;
    private final EventLoop loop;
    private final Supplier<String> ownAddress;
    private final TransportContext context;

    private final SendQueue<Queued> queue;
    private final AtomicBoolean drainScheduled = new AtomicBoolean();
    private final Runnable drain = this::drain;
    private volatile boolean connected;

    // All fields below belong to the event loop.
    private final Backoff backoff;
    private List<InetSocketAddress> addresses = List.of();
    /** The stream for messages; null while there is no connection. */
    private @Nullable OutgoingStream stream;

    private String streamAddress = "";
    private long connectedSince;

    private State state = new Idle();
    private String attemptAddress = "";
    private int attempts;

    /** How many more refusals are reported. Behind a firewall, they would never end. */
    private int hintsLeft;

    /** How many of {@link #PROBE_PAUSES_MILLIS} are used up. */
    private int probes = PROBE_PAUSES_MILLIS.size();
    /** The remaining addresses of the name for the current attempt. */
    private final Deque<InetSocketAddress> untried = new ArrayDeque<>();

    private @Nullable InetSocketAddress lastReached;
    /** @param failureIsNews whether a failed attempt should be logged */
    PeerLink(Route route, Lane lane, BooleanSupplier failureIsNews) {
        this.peer = route.peer();
        this.lane = lane;
        this.encoder = new RoutedMessageCodec(route.context().envelopes());
        this.loop = route.loop();
        this.ownAddress = route.ownAddress();
        this.context = route.context();
        meters = new PeerMeters(context.registry(), peer, lane);
        linkLog = new LinkLog(peer, lane, failureIsNews);
        var config = context.config();
        queue = new SendQueue<>(
                config.maxQueuedBytes(lane),
                queued -> encoder.sizeOf(queued.routed())
                        + (long) SharedTransport.NONCE_BYTES * queued.nonces().size());
        backoff = new Backoff(config.minBackoff(), config.maxBackoff());
        meters.gauge("connected", "1 if the peer accepts messages", this, link -> link.connected ? 1 : 0);
        meters.gauge("queued.bytes", "Bytes waiting for the connection", queue, SendQueue::bytes);
    }

    /**
     * Connects to the peer at one of these addresses; an empty list means that none is known. If the peer is connected
     * already, messages use the old connection until one of the new addresses answers. Any thread may call it.
     */
    void connectTo(List<InetSocketAddress> newAddresses) {
        loop.execute(() -> {
            if (state instanceof Closed) {
                return;
            }
            cancelAttempt();
            addresses = newAddresses;
            attempts = 0;
            backoff.reset();
            if (addresses.isEmpty()) {
                context.currentIntroductions().unreachable(peer);
            } else {
                connect();
            }
        });
    }

    /** Whether the peer accepts messages. Any thread may call it. */
    boolean isConnected() {
        return connected;
    }

    PeerMeters meters() {
        return meters;
    }

    /** Sends a message or drops it. Any thread may call it. */
    void send(RoutedMessage message, Map<Long, Long> nonces) {
        if (!connected) {
            meters.dropped(DropReason.UNCONNECTED);
            return;
        }
        if (!queue.offer(new Queued(message, nonces))) {
            meters.dropped(DropReason.QUEUE_FULL);
            return;
        }
        if (!drainScheduled.get() && drainScheduled.compareAndSet(false, true)) {
            try {
                loop.execute(drain);
            } catch (RejectedExecutionException e) {
                meters.dropped(DropReason.UNCONNECTED); // the transport was closed meanwhile
            }
        }
    }

    /** The peer is evidently running, so try to connect now. Any thread may call it. */
    void peerIsUp() {
        loop.execute(() -> {
            backoff.reset();
            if (state instanceof Waiting) {
                cancelAttempt();
                connect();
            }
        });
    }

    /** Ends the stream, stops connecting and removes the meters. Any thread may call it. */
    Future<?> close() {
        meters.close();
        return loop.submit(() -> {
            connected = false;
            cancelAttempt();
            state = new Closed();
            if (stream != null) {
                stream.close();
                stream = null;
            }
        });
    }

    private void connect() {
        var next = addresses.get(attempts++ % addresses.size());
        attemptAddress = Addresses.print(next);
        untried.clear();
        tryStep(() -> {
            var lookup = context.hosts().find(next);
            state = new LookingUp(lookup);
            var _ = lookup.whenCompleteAsync((found, failure) -> lookedUp(lookup, found, failure), loop);
        });
    }

    private void lookedUp(CompletionStage<?> lookup, List<InetSocketAddress> found, @Nullable Throwable failure) {
        if (!state.equals(new LookingUp(lookup))) {
            return; // the attempt was cancelled
        }
        if (failure != null) {
            failed(Status.UNAVAILABLE.withCause(failure));
            return;
        }
        untried.addAll(found);
        if (lastReached != null && untried.remove(lastReached)) {
            untried.addFirst(lastReached);
        }
        tryStep(this::open);
    }

    /** Runs a step of an attempt. If the step throws, the attempt fails. */
    private void tryStep(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | Error fault) {
            cancelAttempt();
            failed(Status.INTERNAL.withCause(fault));
        }
    }

    private void open() {
        var address = untried.remove();
        var attempt = new OutgoingStream(address, attemptAddress, loop, context, this);
        state = new Opening(attempt, address);
        var hello = context
                .envelopes()
                .hello(context.config().self(), peer, SendMethod.PROTOCOL_VERSION, lane, ownAddress.get())
                .toBuilder();
        var own = context.currentIntroductions();
        hello.getHelloBuilder()
                .setIsNew(own.isNew())
                .setHasLeader(own.hasLeader())
                .putAllNonces(own.nonces())
                .setRemembersReceiver(own.remembers(peer))
                .setReachedAt(attemptAddress);
        own.lastEntry()
                .ifPresent(last -> hello.getHelloBuilder()
                        .getLastEntryBuilder()
                        .setIndex(last.index())
                        .setTerm(last.term()));
        attempt.start(hello.build());
    }

    private void cancelAttempt() {
        if (state instanceof Waiting waiting) {
            waiting.retry().cancel(false);
        } else if (state instanceof Opening opening) {
            opening.attempt().close();
        }
        state = new Idle();
    }

    /** The peer accepts messages from now on. */
    void onWelcome(OutgoingStream welcomed, RaftProto.Welcome welcome) {
        var replaced = stream;
        if (replaced != null) {
            var _ = loop.schedule(replaced::close, REPLACED_STREAM_MILLIS, TimeUnit.MILLISECONDS);
        }
        lastReached = ((Opening) state).address();
        state = new Idle();
        stream = welcomed;
        streamAddress = attemptAddress;
        connected = true;
        hintsLeft = 0;
        probes = PROBE_PAUSES_MILLIS.size();
        connectedSince = System.nanoTime();
        meters.connected();
        linkLog.reached(streamAddress);
        context.currentIntroductions().hearNonces(welcome.getNoncesMap());
        context.currentIntroductions().accepted(peer, welcome.getHasEmptyLog());
        drain();
    }

    /** The stream may have become {@linkplain OutgoingStream#isReady() ready} again. */
    void onReady(OutgoingStream ready) {
        if (ready == stream) {
            drain();
        }
    }

    /** The attempt failed, or the stream was interrupted. */
    void onEnd(OutgoingStream ended, Status reason) {
        if (state instanceof Opening opening && ended == opening.attempt()) {
            state = new Idle();
            var tls = context.tls();
            if (tls != null) {
                tls.fallBack(attemptAddress, ended.security(), reason);
            }
            failed(reason);
        } else if (ended == stream) {
            lost(reason);
        }
    }

    private void lost(Status reason) {
        stream = null;
        connected = false;
        hintsLeft = lane == Lane.CONSENSUS ? PROBE_PAUSES_MILLIS.size() : 0;
        dropQueued();
        // The peer ends this stream when it has accepted the one that replaces it.
        if (!(state instanceof Opening) || reason.getCode() != Status.Code.ABORTED) {
            linkLog.lost(streamAddress, reason);
        }
        // If a peer accepts a stream and ends it at once, the delay must keep growing.
        if (System.nanoTime() - connectedSince > context.config().maxBackoff().toNanos()) {
            backoff.reset();
            probes = lane == Lane.CONSENSUS ? 0 : probes;
        }
        if (state instanceof Idle && !addresses.isEmpty()) {
            attempts--; // the address that has worked comes first; another may be a former one, which never answers
            connectLater();
        }
    }

    private void failed(Status reason) {
        linkLog.failed(attemptAddress, reason);
        if (reason.getCode() == IncomingStreams.REMEMBERED) {
            context.currentIntroductions().refused(peer);
        } else if (reason.getCode() == IncomingStreams.REMOVED) {
            context.currentIntroductions().refusedAsRemoved(peer);
        }
        if (hintsLeft > 0 && reason.getCause() instanceof ConnectException) {
            hintsLeft--;
            context.suspects().accept(peer);
        }
        if (untried.isEmpty()) {
            probes += isProbing() ? 1 : 0;
            context.currentIntroductions().unreachable(peer);
            connectLater();
        } else {
            tryStep(this::open);
        }
    }

    private boolean isProbing() {
        return probes < PROBE_PAUSES_MILLIS.size();
    }

    private void connectLater() {
        long nanos = isProbing() ? TimeUnit.MILLISECONDS.toNanos(PROBE_PAUSES_MILLIS.get(probes)) : backoff.nextNanos();
        state = new Waiting(loop.schedule(this::connect, nanos, TimeUnit.NANOSECONDS));
    }

    private void drain() {
        // Before the queue is read. Otherwise, a message added after the queue was found empty might not schedule the
        // next task.
        drainScheduled.set(false);
        var open = stream;
        if (open == null) {
            dropQueued();
            return;
        }
        try {
            while (open.isReady()) {
                var message = queue.poll();
                if (message == null) {
                    return;
                }
                write(open, message);
            }
        } catch (RuntimeException | Error fault) {
            open.end(Status.INTERNAL.withCause(fault));
        }
    }

    private void write(OutgoingStream open, Queued message) {
        RaftProto.Envelope envelope = encoder.encode(message.routed(), message.nonces());
        int bytes = envelope.getSerializedSize();
        int maxBytes = context.config().maxMessageBytes();
        if (bytes <= maxBytes) {
            open.write(envelope);
            meters.sent(bytes);
            return;
        }
        meters.dropped(DropReason.TOO_LARGE);
        var kind = envelope.getMessageCase();
        if (context.logLimiter().isNews(List.of(peer, kind))) {
            log.warn(
                    "dropped a message larger than maxMessageBytes; set it above the size of the largest entry"
                            + " peer={} kind={} bytes={} maxMessageBytes={}",
                    hex(peer),
                    kind,
                    bytes,
                    maxBytes);
        }
    }

    private void dropQueued() {
        while (queue.poll() != null) {
            meters.dropped(DropReason.CONNECTION_LOST);
        }
    }
}
