package io.raftkv.server.api.json;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.netty.channel.EventLoop;
import io.raftkv.server.api.flow.ChargedCall;
import io.raftkv.server.api.flow.RequestGate;
import io.raftkv.server.budget.Charge;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A call of a service whose requests arrived as JSON. Services can use it on any thread. As gRPC requires, the listener
 * is called by one thread at a time, the connection's.
 */
final class JsonCall<Q, A> extends ServerCall<Q, A> {

    /** A response is on the heap as objects and as text, which is larger by a third or more. */
    private static final int RESPONSE_WEIGHT = 3;

    /** Larger responses are printed by another thread, because the caller may be the one that applies log entries. */
    private static final int LARGE_BYTES = 64 << 10;

    private final ServerMethodDefinition<Q, A> method;
    private final JsonMessages messages;
    private final Attributes attributes;
    private final @Nullable String host;
    private final EventLoop thread;
    private final JsonAnswer answer;

    private final Queue<Message> requests;
    private final AtomicLong unsentBytes = new AtomicLong();

    private @Nullable Listener<Q> listener;
    private long requested;
    private boolean isHalfClosed;
    private boolean isComplete;
    private @Nullable A singleAnswer;
    private volatile boolean isCancelled;

    /**
     * Prepares a call.
     *
     * @param host the header {@code Host}
     * @param thread the connection's
     * @param answer where the response is sent
     */
    JsonCall(
            ServerMethodDefinition<Q, A> method,
            List<Message> requests,
            Attributes attributes,
            @Nullable String host,
            EventLoop thread,
            JsonAnswer answer) {
        this.method = method;
        this.messages = new JsonMessages(method.getMethodDescriptor());
        this.requests = new ArrayDeque<>(requests);
        this.attributes = attributes;
        this.host = host;
        this.thread = thread;
        this.answer = answer;
    }

    /** Passes the call to its service. The charge covers the requests, and is closed with the call. */
    void start(Metadata headers, Charge charge) {
        var gate = new RequestGate(charge, thread, thread::inEventLoop, RequestGate.Source.PAID);
        try {
            listener = ChargedCall.start(this, headers, method.getServerCallHandler(), gate, RESPONSE_WEIGHT);
            listener.onReady();
            deliver();
        } catch (RuntimeException fault) {
            close(Status.fromThrowable(fault), new Metadata());
        }
    }

    /** Tells the service that the client has disconnected, unless it has received the entire response. */
    void cancel() {
        if (isComplete || isCancelled) {
            return;
        }
        isCancelled = true;
        if (listener != null) {
            listener.onCancel();
        }
    }

    @Override
    public void request(int count) {
        thread.execute(() -> {
            requested += count;
            if (listener != null) {
                deliver();
            }
        });
    }

    /** Delivers requests as far as the service has asked for them. */
    @SuppressWarnings("unchecked") // a request has the type of the method's prototype
    private void deliver() {
        var service = listener;
        while (service != null && requested > 0 && !requests.isEmpty() && !isCancelled) {
            requested--;
            service.onMessage((Q) requests.remove());
        }
        if (service != null && requests.isEmpty() && !isHalfClosed && !isCancelled) {
            isHalfClosed = true;
            service.onHalfClose();
        }
    }

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(A message) {
        if (getMethodDescriptor().getType().serverSendsOneMessage()) {
            singleAnswer = message;
            return;
        }
        var line = new JsonText().append("{\"result\":");
        messages.print(message, line);
        line.append("}\n");
        send(line);
    }

    private void send(JsonText line) {
        long bytes = line.length();
        unsentBytes.addAndGet(bytes);
        answer.sendLine(line, () -> {
            if (unsentBytes.addAndGet(-bytes) == 0 && listener != null && !isCancelled) {
                listener.onReady();
            }
        });
    }

    /** Only when everything has left, which is what {@link ChargedCall} asks for. */
    @Override
    public boolean isReady() {
        return unsentBytes.get() == 0;
    }

    @Override
    public void close(Status status, Metadata trailers) {
        var single = singleAnswer;
        if (!status.isOk()) {
            answer.fail(status, this::complete);
        } else if (single == null) {
            answer.end(this::complete);
        } else if (sizeOf(single) > LARGE_BYTES) {
            var _ = CompletableFuture.runAsync(() -> sendAll(single)).exceptionally(fault -> {
                answer.fail(Status.INTERNAL.withDescription("etcdserver: " + fault), this::complete);
                return null;
            });
        } else {
            sendAll(single);
        }
    }

    private void sendAll(A single) {
        var text = new JsonText();
        messages.print(single, text);
        answer.sendAll(text, this::complete);
    }

    private static int sizeOf(Object response) {
        return response instanceof ByteString encoded ? encoded.size() : ((Message) response).getSerializedSize();
    }

    /** Called when the client has received the entire response. */
    private void complete() {
        isComplete = true;
        if (listener != null && !isCancelled) {
            listener.onComplete();
        }
    }

    @Override
    public boolean isCancelled() {
        return isCancelled;
    }

    @Override
    public @Nullable String getAuthority() {
        return host;
    }

    @Override
    public Attributes getAttributes() {
        return attributes;
    }

    @Override
    public MethodDescriptor<Q, A> getMethodDescriptor() {
        return method.getMethodDescriptor();
    }
}
