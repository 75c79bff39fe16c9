package io.raftkv.server.api;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Deadline;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.raftkv.server.kv.AnswerMemory;
import io.raftkv.server.proto.CallOrigin;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One call of a client on its way through this machine. Each side gets its next message only when the other side is
 * ready for it. Until a machine has accepted the call, the first requests are kept, so that another machine can be
 * asked.
 *
 * <p>The threads of both connections call it, so it is guarded by its own lock.
 */
final class Relay<Q> extends ServerCall.Listener<Q> {

    /** The only headers that are passed on, so a client cannot set those that machines tell each other. */
    private static final Set<Metadata.Key<?>> PASSED_ON = Stream.of(
                    "token", "authorization", "hasleader", "raftkv-session")
            .map(name -> Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER))
            .collect(Collectors.toUnmodifiableSet());

    /** As gRPC does, so that the service can refuse a second request of a call that may have only one. */
    private static final int FIRST_REQUESTS = 2;

    /** A response may exceed the limit of its keyspace by what {@link AnswerMemory} does not count. */
    private static final int SMALL_BYTES = 64 << 10;

    private static final Status NO_REPLICA = Status.UNAVAILABLE.withDescription("etcdserver: no leader");

    private static final Status CONNECTION_LOST =
            Status.UNAVAILABLE.withDescription("etcdserver: request timed out, possibly due to connection lost");

    private static final Status NO_MEMORY = Status.RESOURCE_EXHAUSTED.withDescription(
            "etcdserver: the response is too large to be forwarded, or too many large responses are being sent; read"
                    + " less at a time, with a limit. A write was executed");

    private final ServerCall<Q, Object> client;
    private final Metadata headers;
    private final CallOrigin origin;
    private final CallOptions options;
    private final Forwarder.Search search;
    private final Forwarder.Limits limits;
    private final boolean hasSingleAnswer;

    /** The requests so far; cleared when the call is accepted. */
    private final List<ByteString> early = new ArrayList<>();

    private @Nullable ClientCall<ByteString, ByteString> replica;
    private AnswerMemory.@Nullable Share room;
    private boolean isAccepted;
    private boolean isHalfClosed;
    private boolean hasEnded;

    /** How many requests were passed on without asking the client for the next one. */
    private int owedRequests;

    private boolean owesResponse;

    /** Prepares a call for the keyspace with this cluster id. */
    Relay(
            ServerCall<Q, Object> client,
            Metadata headers,
            long clusterId,
            Forwarder.Search search,
            Forwarder.Limits limits) {
        this.client = client;
        this.headers = headers;
        this.search = search;
        this.limits = limits;
        this.hasSingleAnswer = client.getMethodDescriptor().getType().serverSendsOneMessage();
        this.origin = originOf(client, clusterId);
        long timeout = ObservedCalls.timeoutNanos(headers);
        this.options = CallOptions.DEFAULT
                .withMaxInboundMessageSize((int) Math.min(limits.answers().maxBytes() + SMALL_BYTES, Integer.MAX_VALUE))
                .withDeadline(timeout < 0 ? null : Deadline.after(timeout, TimeUnit.NANOSECONDS));
    }

    private static CallOrigin originOf(ServerCall<?, ?> call, long clusterId) {
        var attributes = call.getAttributes();
        var origin = CallOrigin.newBuilder()
                .setClusterId(clusterId)
                .setMethod(call.getMethodDescriptor().getFullMethodName())
                .setCertificate(CommonName.ofClient(attributes));
        if (attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress remote) {
            origin.setAddress(ByteString.copyFrom(remote.getAddress().getAddress()))
                    .setPort(remote.getPort());
        }
        return origin.build();
    }

    void start() {
        client.request(FIRST_REQUESTS);
        tryNextMachine();
    }

    private void tryNextMachine() {
        search.next(this::attempt, () -> end(NO_REPLICA));
    }

    private synchronized void attempt(ManagedChannel channel) {
        if (hasEnded) {
            return;
        }
        var passedOn = new Metadata();
        passedOn.merge(headers, PASSED_ON);
        passedOn.put(ForwardingService.ORIGIN, origin);
        var call = channel.newCall(ForwardingService.CALL, options);
        replica = call;
        call.start(new Responses(), passedOn);
        call.request(1);
        early.forEach(call::sendMessage);
        if (isHalfClosed) {
            call.halfClose();
        }
    }

    // From the client.

    @Override
    public synchronized void onMessage(Q request) {
        var encoded = EncodedMessage.bytesOf(request);
        if (!isAccepted) {
            early.add(encoded);
        }
        owedRequests++;
        if (replica != null) {
            replica.sendMessage(encoded);
            askClient();
        }
    }

    private void askClient() {
        if (isAccepted && owedRequests > 0 && replica != null && replica.isReady()) {
            client.request(owedRequests);
            owedRequests = 0;
        }
    }

    @Override
    public synchronized void onHalfClose() {
        isHalfClosed = true;
        if (replica != null) {
            replica.halfClose();
        }
    }

    @Override
    public synchronized void onReady() {
        if (owesResponse && replica != null && client.isReady()) {
            owesResponse = false;
            releaseRoom();
            replica.request(1);
        }
    }

    @Override
    public void onCancel() {
        onComplete();
    }

    @Override
    public synchronized void onComplete() {
        hasEnded = true;
        releaseRoom();
        cancelReplica();
    }

    private void releaseRoom() {
        if (room != null) {
            room.close();
            room = null;
        }
    }

    private void cancelReplica() {
        var call = replica;
        replica = null;
        if (call != null) {
            call.cancel("the client's call has ended", null);
        }
    }

    private synchronized void end(Status status) {
        if (!hasEnded) {
            hasEnded = true;
            cancelReplica();
            client.close(status, new Metadata());
        }
    }

    /** From the other machine. */
    private final class Responses extends ClientCall.Listener<ByteString> {

        @Override
        public void onHeaders(Metadata accepted) {
            synchronized (Relay.this) {
                isAccepted = true;
                early.clear();
                if (!hasEnded) {
                    client.sendHeaders(new Metadata());
                    askClient();
                }
            }
        }

        @Override
        public void onReady() {
            synchronized (Relay.this) {
                askClient();
            }
        }

        @Override
        public void onMessage(ByteString response) {
            synchronized (Relay.this) {
                if (hasEnded) {
                    return;
                }
                var share = limits.answers().open();
                room = share;
                if (!share.take(response.size())) {
                    // The client of a stream resumes it after UNAVAILABLE.
                    end(hasSingleAnswer ? NO_MEMORY : CONNECTION_LOST);
                    return;
                }
                client.sendMessage(response);
                owesResponse = !hasSingleAnswer;
                Relay.this.onReady();
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            var verdict = trailers.get(ForwardingService.VERDICT);
            synchronized (Relay.this) {
                replica = null;
            }
            if (ForwardingService.DECLINED.equals(verdict)) {
                tryNextMachine();
            } else if (verdict != null || status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
                end(status);
            } else {
                end(
                        status.getCode() == Status.Code.RESOURCE_EXHAUSTED && hasSingleAnswer
                                ? NO_MEMORY
                                : CONNECTION_LOST);
            }
        }
    }
}
