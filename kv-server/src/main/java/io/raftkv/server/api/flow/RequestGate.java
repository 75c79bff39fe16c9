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
 * Passes a service's demand for requests on to the transport only when the budget has room for them. The transport gives
 * a stream no credit while nothing is requested, so a request that waits here holds at most one window. Belongs to one
 * thread, except for {@link #request}.
 */
public final class RequestGate {

    /** A request is on the heap twice: parsed, and as its log entry. */
    public static final int WEIGHT = 2;

    /** For a request that does not fit even on an idle server. */
    public static final Status TOO_LARGE = Status.INVALID_ARGUMENT.withDescription(KvError.REQUEST_TOO_LARGE.text());

    /** So much is counted without asking, when a parsed request turns out to be larger than its encoding. */
    private static final int SURPLUS_BYTES = 16 << 10;

    /** The record of a request that waits. An empty request needs far more for it than on the wire. */
    private static final int RECORD_BYTES = 48;

    /** How the gate learns about requests. */
    public enum Source {
        /** Each is {@linkplain #announce announced} before it is read. */
        ANNOUNCED,
        /** The only one is announced by a machine that forwards it, and keeps it until it is answered. */
        FORWARDED,
        /** They are counted when they arrive, and refused if there is no room. */
        UNANNOUNCED,
        /** They are parsed already, and the charge covers them. */
        PAID;

        boolean announces() {
            return this == ANNOUNCED || this == FORWARDED;
        }
    }

    /**
     * A request whose size is known.
     *
     * @param wireBytes what the transport receives for it
     * @param cost what it needs until it is parsed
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

    /** The bytes that have arrived for requests that are not granted. Negative while granted ones are still missing. */
    private long balance;

    private long queuedBytes;

    /** Until the call has started, and while a request waits for memory. */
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

    /** The refusal for a request that could not wait for so much memory. A client repeats it only if that may help. */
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

    /** The service asks for requests. On a stream, that also says that it has finished as many. Any thread may call it. */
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
     * @param wireBytes what the transport receives for it
     * @param size its size at most, after decompression; 0 if the transport is going to refuse it
     */
    public void announce(long wireBytes, long size) {
        if (!isClosed) {
            hasRequest = true;
            announced.add(new Announced(wireBytes, WEIGHT * size));
        }
    }

    /** The transport is about to get so many bytes. */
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
            var room = source == Source.FORWARDED
                    ? charge.acquireForPeer(cost, Charge.NO_TIMEOUT)
                    : charge.acquire(cost, Charge.NO_TIMEOUT);
            if (room.isDone()) {
                pass(room.join());
            } else {
                isPaused = true;
                var unused = room.thenAccept(isGranted -> onThread(() -> {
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

    /** The transport may deliver the request at once, so this object's state must be complete before it is asked. */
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
        charge.setReceiving(false); // the wait for each request has its own beginning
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
