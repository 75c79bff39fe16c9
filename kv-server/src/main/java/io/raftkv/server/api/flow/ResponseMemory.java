package io.raftkv.server.api.flow;

import io.grpc.Context;
import io.raftkv.server.budget.Charge;
import io.raftkv.server.budget.MemoryBudget;
import io.raftkv.server.mvcc.ResponseLimit;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The memory for the responses of one call, from the first byte that is built until the client has them. Thread-safe. */
public final class ResponseMemory {

    /** How long a response waits for memory before it is refused. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

    /** How long memory stays reserved for a stream that was told that it is ready, but sends nothing. */
    private static final Duration UNUSED = Duration.ofSeconds(1);

    /**
     * Up to this many bytes of a response are never refused. For a call with a single response, the call's own charge covers
     * them.
     */
    private static final int SMALL_BYTES = 512;

    /** The estimated heap size of the objects that queue a response. */
    private static final int QUEUE_BYTES = 128;

    private static final Context.Key<@Nullable ResponseMemory> CURRENT = Context.key("response memory");

    private final Charge charge;
    private final int weight;
    private final Runnable onReserved;

    // Parts of the charge, guarded by this object's lock.

    /** Bytes reserved for the next responses of a stream. Released whenever all earlier responses have been sent. */
    private long reserved;

    /** Bytes held for the next response, however long it takes until that response is sent. */
    private long expected;

    private long unsent;
    private long relayed;
    private long relayedForDistance;
    private boolean isWaiting;
    private volatile boolean hasEnded;

    /**
     * The memory of a call that has no response yet.
     *
     * @param weight the memory that a response needs, as a multiple of its size
     * @param onReserved runs when the memory that {@link #reserve} had to wait for is available
     */
    public ResponseMemory(Charge charge, int weight, Runnable onReserved) {
        this.charge = charge;
        this.weight = weight;
        this.onReserved = onReserved;
    }

    /** The response memory of the current call; without any limit if the call came through no port, as in a simulation. */
    public static ResponseMemory current() {
        var memory = CURRENT.get();
        if (memory != null) {
            return memory;
        }
        return new ResponseMemory(
                MemoryBudget.unlimited().open("", Duration.ZERO, () -> {}).open(), 1, () -> {});
    }

    /** The context in which this is the {@link #current} one. */
    public Context addTo(Context context) {
        return context.withValue(CURRENT, this);
    }

    /** The charge of the whole call. */
    public Charge charge() {
        return charge;
    }

    // Before a response.

    /**
     * Builds a response. A read that runs out of memory is abandoned, waits for as much memory as it seems to need, and is retried.
     *
     * @param attempt is repeated only if {@link ResponseLimit#take} has failed, which it never calls for a write
     */
    public <T> CompletableFuture<T> build(Function<ResponseLimit, CompletableFuture<T>> attempt) {
        return build(attempt, new Reservation(0));
    }

    private <T> CompletableFuture<T> build(
            Function<ResponseLimit, CompletableFuture<T>> attempt, Reservation reservation) {
        return attempt.apply(reservation)
                .whenComplete((response, failure) -> reservation.finish(failure == null))
                .exceptionallyCompose(failure -> {
                    long most = Math.min(charge.maxResponseBytes(), charge.obtainableBytes());
                    if (!reservation.wasShort || reservation.used > most || hasEnded) {
                        return CompletableFuture.failedFuture(failure);
                    }
                    long more = Math.min(reservation.used + reservation.used / 2, most);
                    return charge.acquire(more, MAX_WAIT)
                            .thenCompose(isGranted -> isGranted
                                    ? build(attempt, new Reservation(more))
                                    : CompletableFuture.failedFuture(failure));
                });
    }

    /**
     * Whether a stream has memory for its next response. If not, the call becomes ready once the memory is available. Also true
     * for a response that can never be sent, because only the attempt to send it reports the error to the client.
     */
    public synchronized boolean reserve(long bytes) {
        long missing = costOf(bytes) - reserved;
        if (missing <= 0 || isTooLarge(bytes)) {
            return true;
        }
        if (isWaiting) {
            return false;
        }
        var reservation = charge.acquire(missing, Charge.NO_TIMEOUT);
        if (reservation.isDone()) {
            reserved += reservation.join() ? missing : 0;
            return true;
        }
        isWaiting = true;
        var _ = reservation.thenAccept(isGranted -> wake(isGranted ? missing : 0));
        return false;
    }

    private void wake(long granted) {
        synchronized (this) {
            isWaiting = false;
            reserved += granted;
        }
        var _ = charge.after(UNUSED, this::releaseReserved);
        onReserved.run();
    }

    private synchronized void releaseReserved() {
        charge.release(reserved);
        reserved = 0;
    }

    /** Waits for the memory of a response that another machine has announced. Completes with false if there is none. */
    public CompletableFuture<Boolean> expect(long bytes) {
        long cost = costOf(bytes);
        if (cost <= SMALL_BYTES) {
            return CompletableFuture.completedFuture(true);
        }
        return charge.acquireForPeer(cost, MAX_WAIT).thenApply(isGranted -> {
            addExpected(isGranted ? cost : 0);
            return isGranted;
        });
    }

    private synchronized void addExpected(long bytes) {
        expected += bytes;
    }

    /** Waits for memory that the service needs until the call ends. Completes with false if there is none. */
    public CompletableFuture<Boolean> hold(long bytes) {
        return charge.acquire(bytes, MAX_WAIT);
    }

    /**
     * Sets how many bytes may be buffered for this call in the connection to another machine. Returns false if that is too much.
     *
     * @param forDistance the part of {@code bytes} that could not be buffered if that machine were near
     */
    public synchronized boolean setRelayed(long bytes, long forDistance) {
        long more = bytes - relayed;
        long moreForDistance = forDistance - relayedForDistance;
        relayed = bytes;
        relayedForDistance = forDistance;
        return (more == 0 && moreForDistance == 0) || charge.queue(more, moreForDistance);
    }

    /** Whether a response of this size exceeds the limit even on an idle server. */
    public boolean isTooLarge(long bytes) {
        return weight * bytes > charge.maxResponseBytes();
    }

    private long costOf(long bytes) {
        return weight * bytes + QUEUE_BYTES;
    }

    // Sending.

    /** Counts a response that is passed to the transport. Returns false if there is no memory for it. */
    synchronized boolean send(int bytes, boolean isOnly) {
        long cost = costOf(bytes);
        long fromReserved = Math.clamp(cost - expected, 0, reserved);
        long missing = cost - expected - fromReserved;
        if (missing > SMALL_BYTES && (isTooLarge(bytes) || !charge.tryAcquireBeyondShare(missing))) {
            return false;
        }
        if (missing > 0 && missing <= SMALL_BYTES && !isOnly) {
            charge.force(missing);
        }
        unsent += isOnly && missing <= SMALL_BYTES ? expected + fromReserved : Math.max(cost, expected);
        reserved -= fromReserved;
        expected = 0;
        return true;
    }

    /** Releases the memory of the responses. Called when all responses so far have been sent. */
    synchronized void drained() {
        charge.release(unsent + reserved);
        unsent = 0;
        reserved = 0;
    }

    /** The call has ended, and the transport has dropped what it held. */
    synchronized void end() {
        hasEnded = true;
        drained();
    }

    boolean hasEnded() {
        return hasEnded;
    }

    /** The memory of one attempt to build a response. Used by one thread at a time. */
    private final class Reservation implements ResponseLimit {
        private long paid;
        private long used;
        private boolean wasShort;

        Reservation(long paid) {
            this.paid = paid;
        }

        @Override
        public boolean take(long bytes) {
            long missing = use(bytes);
            // Takes a little more, so that a large range does not need the budget's lock for each pair.
            wasShort = hasEnded
                    || used > charge.maxResponseBytes()
                    || !(missing <= 0 || pay(missing + paid / 16) || pay(missing));
            return !wasShort;
        }

        @Override
        public boolean takeAfterWrite(long bytes) {
            long missing = use(bytes);
            if (missing > 0 && (used > charge.maxResponseBytes() || !charge.tryAcquireBeyondShare(missing))) {
                return false;
            }
            paid += Math.max(0, missing);
            return true;
        }

        private long use(long bytes) {
            used += weight * bytes;
            return used <= SMALL_BYTES ? 0 : used - paid;
        }

        private boolean pay(long bytes) {
            boolean isGranted = charge.tryAcquire(bytes);
            paid += isGranted ? bytes : 0;
            return isGranted;
        }

        /** Keeps the memory that a complete response needs, and releases the rest. */
        void finish(boolean isComplete) {
            long kept = isComplete ? Math.min(used, paid) : 0;
            charge.release(paid - kept);
            if (kept > 0) {
                addExpected(kept);
            }
        }
    }
}
