package io.raftkv.server.api.flow;

import com.google.protobuf.Message;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.raftkv.server.budget.Charge;
import io.raftkv.server.mvcc.KvError;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/**
 * Passes a service's demand for requests on to the transport only when the budget has memory for them. The transport gives
 * a stream no flow-control credit while nothing is requested, so a request that waits here holds at most one window. Belongs to one
 * thread, except for {@link #request}.
 */
public final class RequestGate {

    /** The memory of a request, as a multiple of its size. A request is on the heap twice: parsed, and as its log entry. */
    public static final int WEIGHT = 2;

    /** The status for a request that does not fit in memory even on an idle server. */
    public static final Status TOO_LARGE = Status.INVALID_ARGUMENT.withDescription(KvError.REQUEST_TOO_LARGE.text());

    /**
     * If a parsed request needs more memory than was granted, up to this many extra bytes are charged without checking the
     * budget.
     */
    private static final int SURPLUS_BYTES = 16 << 10;

    /** The memory that tracks one waiting request. For an empty request, this is far more than its size on the wire. */
    private static final int RECORD_BYTES = 48;

    /** How the gate learns about requests. */
    public enum Source {
        /** Each request is {@linkplain #announce announced} before it is read. */
        ANNOUNCED,
        /**
         * The call's only request is announced by the machine that forwards it. That machine keeps the request until it is
         * answered.
         */
        FORWARDED,
        /** Requests are charged when they arrive, and refused if the budget has no memory for them. */
        UNANNOUNCED,
        /** The requests are parsed already, and the charge covers them. */
        PAID;

        boolean announces() {
            return this == ANNOUNCED || this == FORWARDED;
        }
    }

    /**
     * A request whose size is known.
     *
     * @param wireBytes the bytes that the transport receives for it
     * @param cost the memory that it needs until it is parsed
     */
    private record Announced(long wireBytes, long cost) {}

    private final Charge charge;
    private final Executor thread;
    private final BooleanSupplier isOnThread;
    private final Source source;
    private final Queue<Announced> announced = new ArrayDeque<>(1);

    /** The costs of the requests that are on their way to the service, and of those that it has not finished. */
    private final Queue<Long> granted = new ArrayDeque<>(1);

    private final Queue<Long> delivered = new ArrayDeque<>(1);
    private IntConsumer transport = count -> {};
    private Consumer<Status> refuse = reason -> {};
    private boolean isStream;
    private long demand;

    /**
     * The bytes received for requests that have not been granted memory yet. Negative while bytes of granted requests are still
     * to arrive.
     */
    private long balance;

    private long queuedBytes;

    /** True until the call has started, and while a request waits for memory. */
    private boolean isPaused = true;

    private boolean hasRequest;
    private boolean isComplete;
    private boolean isClosed;

    /**
     * A gate for one call.
     *
     * @param thread runs the events of the call, one at a time
     * @param isOnThread may answer false if in doubt
     */
    public RequestGate(Charge charge, Executor thread, BooleanSupplier isOnThread, Source source) {
        this.charge = charge;
        this.thread = thread;
        this.isOnThread = isOnThread;
        this.source = source;
    }

    /**
     * The status for a request that was denied {@code cost} bytes. It lets the client retry only if that much memory can ever be
     * granted.
     */
    public static Status refusalOf(Charge charge, long cost) {
        return charge.couldEverGet(cost) ? ChargedCall.TOO_MANY_REQUESTS : TOO_LARGE;
    }

    Charge charge() {
        return charge;
    }

    Executor thread() {
        return thread;
    }

    void connect(ServerCall<?, ?> call, Consumer<Status> refusal) {
        this.transport = call::request;
        this.refuse = refusal;
        this.isStream = !call.getMethodDescriptor().getType().clientSendsOneMessage();
    }

    void open() {
        isPaused = false;
        admit();
    }

    /** The service has all requests, so the call no longer waits for its client to send. */
    void complete() {
        isComplete = true;
        charge.setReceiving(false);
    }

    /** Admits nothing more. */
    void close() {
        isClosed = true;
        charge.setReceiving(false);
    }

    /**
     * The service asks for {@code count} more requests. On a stream, this also means that it has finished that many earlier
     * requests, so their memory is released. Any thread may call it.
     */
    void request(int count) {
        onThread(() -> {
            for (int i = 0; isStream && i < count && !delivered.isEmpty(); i++) {
                charge.release(delivered.remove());
            }
            demand += count;
            admit();
        });
    }

    private void onThread(Runnable task) {
        if (isOnThread.getAsBoolean()) {
            task.run();
            return;
        }
        try {
            thread.execute(task);
        } catch (RejectedExecutionException stopped) {
            // The connection is closed.
        }
    }

    /**
     * The next request begins. {@link #receive} must follow.
     *
     * @param wireBytes the bytes that the transport receives for it
     * @param size its size at most, after decompression; 0 if the transport is going to refuse it
     */
    public void announce(long wireBytes, long size) {
        if (!isClosed) {
            hasRequest = true;
            announced.add(new Announced(wireBytes, WEIGHT * size));
        }
    }

    /** Called just before the transport receives this many bytes of the call's requests. */
    public void receive(long bytes) {
        if (balance < 0
                || (!announced.isEmpty()
                        && balance + bytes < announced.element().wireBytes())) {
            charge.account().progress(bytes);
        }
        balance += bytes;
        admit();
    }

    private void admit() {
        while (demand > 0 && !isPaused && !isClosed && !source.announces()) {
            int count = (int) Math.min(demand, Integer.MAX_VALUE);
            demand -= count;
            transport.accept(count);
        }
        while (demand > 0 && !isPaused && !isClosed && !announced.isEmpty()) {
            long cost = announced.element().cost();
            var reservation = source == Source.FORWARDED
                    ? charge.acquireForPeer(cost, Charge.NO_TIMEOUT)
                    : charge.acquire(cost, Charge.NO_TIMEOUT);
            if (reservation.isDone()) {
                pass(reservation.join());
            } else {
                isPaused = true;
                var _ = reservation.thenAccept(isGranted -> onThread(() -> {
                    isPaused = false;
                    pass(isGranted);
                    admit();
                }));
            }
        }
        boolean lacksItsRequest = source.announces() && !isStream && !hasRequest;
        if (!isComplete) {
            charge.setReceiving((balance < 0 || lacksItsRequest) && !isClosed);
        }
        long more = Math.max(0, balance) + (long) RECORD_BYTES * announced.size() - queuedBytes;
        queuedBytes += more;
        if (more != 0 && !charge.queue(more) && !isClosed) {
            refuse.accept(ChargedCall.TOO_MANY_REQUESTS);
        }
    }

    /**
     * Asks the transport for the next request, or refuses the call if the memory was not granted. The transport may deliver the
     * request at once, so this object's state must be updated first.
     */
    private void pass(boolean isGranted) {
        if (isClosed) {
            return;
        }
        if (!isGranted) {
            refuse.accept(refusalOf(charge, announced.element().cost()));
            return;
        }
        var next = announced.remove();
        demand--;
        balance -= next.wireBytes();
        granted.add(next.cost());
        charge.setReceiving(false); // restarts the stall timer for each request
        transport.accept(1);
    }

    /** Corrects the charge to what a parsed request needs. Returns false if it has refused the call instead. */
    boolean arrived(Object request) {
        if (source == Source.PAID) {
            return true;
        }
        long cost = request instanceof Message parsed ? ParsedSize.of(parsed) : 0;
        long more = cost - (granted.isEmpty() ? 0 : granted.remove());
        if (more > SURPLUS_BYTES && !charge.tryAcquireBeyondShare(more)) {
            refuse.accept(ChargedCall.TOO_MANY_REQUESTS);
            return false;
        }
        if (more != 0 && more <= SURPLUS_BYTES) {
            charge.force(more);
        }
        delivered.add(cost);
        return true;
    }
}
