package io.raftkv.raft.service;

import com.google.protobuf.MessageLite;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.raftkv.raft.transport.LogLimiter;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the responses that wait for clients which do not read them, such as suspended ones. They would otherwise take
 * all of the network's memory, which the messages to the peers need, too. A response beyond the limit is dropped, which
 * its client treats as a lost one. Only for calls with a single response. Thread-safe.
 */
final class UnsentResponses implements ServerInterceptor {

    private static final Logger LOG = LoggerFactory.getLogger(UnsentResponses.class);

    /** The last response may exceed these limits, so that one of any size can be sent. */
    private static final long BYTES_PER_CONNECTION = 16 << 20;

    private static final long BYTES_IN_ALL = 64 << 20;

    /** So much is never refused to a connection, so that others cannot block its small responses. */
    private static final long RESERVED_BYTES = 64 << 10;

    /** The objects of a call, which count more than a small response. */
    private static final long CALL_BYTES = 1 << 10;

    private static final Status DROPPED = Status.RESOURCE_EXHAUSTED.withDescription(
            "the response was dropped, because too many wait for their clients; ask for less at a time");

    /** By the client's address, only those above zero. Guarded by this object's lock, like the next field. */
    private final Map<@Nullable SocketAddress, Long> bytesByConnection = new HashMap<>();

    private long bytesInAll;

    private final LogLimiter limiter = new LogLimiter(System::nanoTime);

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        var counted = new CountedCall<>(call);
        return new SimpleForwardingServerCallListener<>(next.startCall(counted, headers)) {
            @Override
            public void onComplete() {
                counted.end();
                super.onComplete();
            }

            @Override
            public void onCancel() {
                counted.end();
                super.onCancel();
            }
        };
    }

    private synchronized boolean tryAcquire(@Nullable SocketAddress connection, long bytes) {
        long own = bytesByConnection.getOrDefault(connection, 0L);
        boolean fits = own + bytes <= RESERVED_BYTES || (own < BYTES_PER_CONNECTION && bytesInAll < BYTES_IN_ALL);
        if (fits) {
            bytesByConnection.put(connection, own + bytes);
            bytesInAll += bytes;
        } else if (limiter.isNews(DROPPED)) {
            LOG.warn(
                    "dropping responses, because too many wait for their clients; look for a client that is suspended,"
                            + " or asks for much at once client={} its_bytes={} all_bytes={}",
                    connection,
                    own,
                    bytesInAll);
        }
        return fits;
    }

    private synchronized void release(@Nullable SocketAddress connection, long bytes) {
        bytesByConnection.computeIfPresent(connection, (same, own) -> own == bytes ? null : own - bytes);
        bytesInAll -= bytes;
    }

    private final class CountedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private final @Nullable SocketAddress connection;

        // Guarded by this object's lock, because the client may leave while another thread responds.
        private long heldBytes;
        private boolean hasEnded;

        /** Used only by the thread that responds. */
        private boolean isDropped;

        CountedCall(ServerCall<Q, A> call) {
            super(call);
            connection = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        }

        @Override
        public void sendMessage(A response) {
            isDropped = !hold(CALL_BYTES + ((MessageLite) response).getSerializedSize());
            if (!isDropped) {
                super.sendMessage(response);
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            super.close(isDropped ? DROPPED : status, trailers);
        }

        private synchronized boolean hold(long bytes) {
            heldBytes = !hasEnded && tryAcquire(connection, bytes) ? bytes : 0;
            return heldBytes > 0;
        }

        /** The response has left, or never will. */
        synchronized void end() {
            hasEnded = true;
            release(connection, heldBytes);
        }
    }
}
