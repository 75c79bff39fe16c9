package io.raftkv.server.api.flow;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.InternalMetadata;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.raftkv.server.budget.Charge;
import io.raftkv.server.mvcc.KvError;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * A call whose memory is charged to its connection. It precedes all interceptors. Services find its {@link
 * ResponseMemory} in the context.
 */
public final class ChargedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {

    /** The refusal that etcd's clients know. The request was not executed, so a client may repeat it. */
    public static final Status TOO_MANY_REQUESTS =
            Status.RESOURCE_EXHAUSTED.withDescription(KvError.TOO_MANY_REQUESTS.text());

    /** The status for a response that does not fit in memory. A write has been executed by then, so the text must not deny that. */
    public static final Status NO_MEMORY = Status.RESOURCE_EXHAUSTED.withDescription(
            "etcdserver: no memory for the response, which may be too large; read less at a time, with a limit. If the"
                    + " request was a write, it was executed");

    /** The status for a stream whose next response does not fit in memory. Clients reopen a stream after {@code UNAVAILABLE}. */
    public static final Status NO_MEMORY_FOR_STREAM = Status.UNAVAILABLE.withDescription(
            "etcdserver: no memory for the next response of this stream; open it again");

    /** The estimated heap size of an open call, and the overhead of each of its headers. */
    private static final int CALL_BYTES = 1_200;

    private static final int HEADER_BYTES = 48;

    /** A call is ready for more responses while fewer bytes than this are unsent. This is gRPC's default. */
    private static final int READY_BELOW_BYTES = 32 << 10;

    /**
     * A request above this size stays charged after its client has given up. Smaller requests are bounded by the limit on their
     * number.
     */
    private static final int LARGE_REQUEST_BYTES = 4 << 10;

    /** A request that holds more memory than this must not keep it indefinitely while memory is short. */
    private static final int HOARDED_BYTES = 64 << 10;

    /** How long a service is assumed to need a request at most. Longer than any request waits for a leader. */
    private static final Duration LONGEST_WORK = Duration.ofSeconds(30);

    private final Charge charge;
    private final Executor thread;
    private final RequestGate gate;
    private final ResponseMemory responses;
    private final boolean hasSingleAnswer;

    /** Used only on {@link #thread}, like the next field. */
    private Listener<Q> service = new Listener<>() {};

    private boolean isRefused;
    private volatile int readyBelowBytes = READY_BELOW_BYTES;

    // Guarded by this object's lock.
    private long unsentBytes;
    private boolean owesReady = true;
    private boolean isWorking;
    private boolean isClosed;
    private @Nullable Future<?> endOfWork;

    private ChargedCall(ServerCall<Q, A> call, Charge charge, Executor thread, RequestGate gate, int responseWeight) {
        super(call);
        this.charge = charge;
        this.thread = thread;
        this.gate = gate;
        this.responses = new ResponseMemory(charge, responseWeight, () -> tell(this::becomeReady));
        this.hasSingleAnswer = call.getMethodDescriptor().getType().serverSendsOneMessage();
    }

    /**
     * Wraps a call and passes it to {@code next}. Closes the gate's charge when the call has ended and its service no longer
     * needs the request.
     *
     * @param responseWeight the memory that a response needs on this transport, as a multiple of its size
     * @param next must lead to an interceptor that ends the call if it gets a {@link Status} in place of a request
     */
    public static <Q, A> Listener<Q> start(
            ServerCall<Q, A> call,
            Metadata headers,
            ServerCallHandler<Q, A> next,
            RequestGate gate,
            int responseWeight) {
        var charged = new ChargedCall<>(call, gate.charge(), gate.thread(), gate, responseWeight);
        gate.connect(call, charged::refuse);
        if (!charged.hasSingleAnswer) {
            call.setOnReadyThreshold(1); // so that onReady reports when all responses have been sent
        }
        boolean fits = charged.charge.queue(CALL_BYTES + sizeOf(headers));
        try {
            charged.service =
                    Contexts.interceptCall(charged.responses.addTo(Context.current()), charged, headers, next);
        } catch (RuntimeException | Error failed) { // gRPC closes the call, but tells no listener
            charged.end();
            throw failed;
        }
        if (fits) {
            gate.open();
        } else {
            charged.refuse(TOO_MANY_REQUESTS);
        }
        return charged.new Events();
    }

    private static long sizeOf(Metadata headers) {
        long bytes = 0;
        for (byte[] nameOrValue : InternalMetadata.serialize(headers)) {
            bytes += HEADER_BYTES / 2 + nameOrValue.length;
        }
        return bytes;
    }

    /**
     * Refuses the call by passing the status to the interceptors in place of a request, so that the meters and the audit log see
     * it.
     */
    @SuppressWarnings("unchecked") // see start
    private void refuse(Status reason) {
        if (!isRefused) {
            isRefused = true;
            gate.close();
            service.onMessage((Q) reason);
        }
    }

    private void tell(Runnable event) {
        try {
            thread.execute(event);
        } catch (RejectedExecutionException stopped) {
            // The connection is closed.
        }
    }

    @Override
    public void request(int messages) {
        gate.request(messages);
    }

    @Override
    public synchronized void sendHeaders(Metadata headers) {
        if (!isClosed) {
            super.sendHeaders(headers);
        }
    }

    @Override
    public synchronized void sendMessage(A message) {
        if (isClosed) {
            return;
        }
        int bytes =
                message instanceof ByteString encoded ? encoded.size() : ((MessageLite) message).getSerializedSize();
        if (!responses.send(bytes, hasSingleAnswer)) {
            close(hasSingleAnswer || responses.isTooLarge(bytes) ? NO_MEMORY : NO_MEMORY_FOR_STREAM, new Metadata());
            return;
        }
        unsentBytes += bytes;
        charge.setSending(true);
        super.sendMessage(message);
        if (!hasSingleAnswer) {
            noteIfDrained();
        }
    }

    /** Releases the memory of the responses if all of them have been sent. */
    private synchronized void noteIfDrained() {
        if (unsentBytes > 0 && super.isReady()) {
            unsentBytes = 0;
            responses.drained();
            charge.setSending(false);
        }
    }

    @Override
    public void setOnReadyThreshold(int bytes) {
        readyBelowBytes = bytes;
    }

    @Override
    public synchronized boolean isReady() {
        boolean isReady = !isClosed && unsentBytes < readyBelowBytes;
        owesReady |= !isReady;
        return isReady;
    }

    private void becomeReady() {
        synchronized (this) {
            if (isClosed || responses.hasEnded()) {
                return;
            }
            owesReady = false;
        }
        service.onReady();
    }

    /**
     * Sends the status without holding the lock, because sending wakes the connection's thread, which needs the lock to end the
     * call.
     */
    @Override
    public void close(Status status, Metadata trailers) {
        if (markClosed()) {
            super.close(status, trailers);
        }
    }

    /** Returns false if the call was closed before. No headers or messages are sent afterwards. */
    private synchronized boolean markClosed() {
        if (endOfWork != null) {
            endOfWork.cancel(false);
            charge.close();
        }
        if (isClosed) {
            return false;
        }
        isClosed = true;
        charge.setSending(endOfWork == null); // the client still has to read the status, unless it has given up
        return true;
    }

    /**
     * Releases the call's memory. A large request that is still being processed stays charged until the service closes the call,
     * for at most {@link #LONGEST_WORK}, because it remains queued for the log when its client gives up.
     */
    private synchronized void end() {
        gate.close();
        responses.end();
        charge.setSending(false);
        if (isWorking && !isClosed && charge.grantedBytes() > LARGE_REQUEST_BYTES) {
            endOfWork = charge.after(LONGEST_WORK, charge::close);
        } else {
            charge.close();
        }
    }

    /** Receives the transport's events for this call, on the call's thread. */
    private final class Events extends Listener<Q> {
        @Override
        public void onMessage(Q request) {
            if (!isRefused && gate.arrived(request)) {
                service.onMessage(request);
            }
        }

        @Override
        public void onHalfClose() {
            if (!isRefused) {
                synchronized (ChargedCall.this) {
                    isWorking = getMethodDescriptor().getType().clientSendsOneMessage();
                }
                gate.complete();
                if (getMethodDescriptor().getType().clientSendsOneMessage() && charge.grantedBytes() > HOARDED_BYTES) {
                    charge.stallAfter(LONGEST_WORK); // such as a campaign, which may wait forever
                }
                service.onHalfClose();
            }
        }

        @Override
        public void onReady() {
            boolean isNews;
            synchronized (ChargedCall.this) {
                if (!hasSingleAnswer) {
                    noteIfDrained();
                }
                isNews = owesReady && unsentBytes < readyBelowBytes;
            }
            if (isNews) {
                becomeReady();
            }
        }

        @Override
        public void onCancel() {
            end();
            service.onCancel();
        }

        @Override
        public void onComplete() {
            end();
            service.onComplete();
        }
    }
}
