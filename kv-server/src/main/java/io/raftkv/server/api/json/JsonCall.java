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
import io.raftkv.server.kv.AnswerMemory;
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

    /** Streams pause while more bytes than this wait for the client. */
    private static final long READY_BELOW_BYTES = 256 << 10;

    /** Larger responses are printed by another thread, because the caller may be the one that applies log entries. */
    private static final int LARGE_BYTES = 64 << 10;

    private static final Status TOO_LARGE = Status.RESOURCE_EXHAUSTED.withDescription(
            "etcdserver: the response is too large for JSON, or too many large responses are being sent; read less at a"
                    + " time, with a limit. A write was executed");

    private final ServerMethodDefinition<Q, A> method;
    private final JsonMessages messages;
    private final Attributes attributes;
    private final @Nullable String host;
    private final EventLoop thread;
    private final JsonAnswer answer;
    private final AnswerMemory memory;
    private final Queue<Message> requests;
    private final AtomicLong unsentBytes = new AtomicLong();

    private @Nullable Listener<Q> listener;
    private long requested;
    private boolean isHalfClosed;
    private @Nullable A singleAnswer;
    private volatile boolean isCancelled;

    /**
     * Prepares a call.
     *
     * @param host the header {@code Host}
     * @param thread the connection's
     * @param answer where the response is sent
     * @param memory limits the memory of responses in JSON
     */
    JsonCall(
            ServerMethodDefinition<Q, A> method,
            List<Message> requests,
            Attributes attributes,
            @Nullable String host,
            EventLoop thread,
            JsonAnswer answer,
            AnswerMemory memory) {
        this.method = method;
        this.messages = new JsonMessages(method.getMethodDescriptor());
        this.requests = new ArrayDeque<>(requests);
        this.attributes = attributes;
        this.host = host;
        this.thread = thread;
        this.answer = answer;
        this.memory = memory;
    }

    /** Passes the call to its service. */
    void start(Metadata headers) {
        try {
            listener = method.getServerCallHandler().startCall(this, headers);
            listener.onReady();
            deliver();
        } catch (RuntimeException fault) {
            close(Status.fromThrowable(fault), new Metadata());
        }
    }

    /** Tells the service that the client has disconnected. */
    void cancel() {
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
            long before = unsentBytes.getAndAdd(-bytes);
            if (listener != null && !isCancelled && before >= READY_BELOW_BYTES && isReady()) {
                listener.onReady();
            }
        });
    }

    @Override
    public boolean isReady() {
        return unsentBytes.get() < READY_BELOW_BYTES;
    }

    @Override
    public void close(Status status, Metadata trailers) {
        var single = singleAnswer;
        if (!status.isOk()) {
            answer.fail(status, this::complete);
        } else if (single == null) {
            answer.end(this::complete);
        } else if (sizeOf(single) > LARGE_BYTES) {
            var unused = CompletableFuture.runAsync(() -> sendAll(single)).exceptionally(fault -> {
                answer.fail(Status.INTERNAL.withDescription("etcdserver: " + fault), this::complete);
                return null;
            });
        } else {
            sendAll(single);
        }
    }

    private void sendAll(A single) {
        var room = memory.open();
        if (!room.take(2L * sizeOf(single))) {
            answer.fail(TOO_LARGE, this::complete);
            return;
        }
        var text = new JsonText();
        messages.print(single, text);
        answer.sendAll(text, () -> {
            room.close();
            complete();
        });
    }

    private static int sizeOf(Object response) {
        return response instanceof ByteString encoded ? encoded.size() : ((Message) response).getSerializedSize();
    }

    /** Called when the client has received the entire response. */
    private void complete() {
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
