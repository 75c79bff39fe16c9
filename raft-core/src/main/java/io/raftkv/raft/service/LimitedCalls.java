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
import io.raftkv.raft.internal.transport.InboundBytes;
import io.raftkv.raft.internal.transport.proto.ClientProto.ClientResponse;
import io.raftkv.raft.node.RaftException;

/**
 * Limits the memory for the calls of {@link ClientService}. Clients that send much at once, or do not read, would otherwise
 * take all of the network's memory, which the messages to the peers need, too. Thread-safe.
 *
 * <p>A request counts from its first byte until its call has ended and its service is done with it. Beyond the limit it is
 * refused, and has no effect. A response beyond the limit is dropped, which its client treats as a lost one.
 */
final class LimitedCalls implements ServerInterceptor {

    /** The objects of a call, which count more than a small message. */
    private static final long CALL_BYTES = 1 << 10;

    private static final ClientResponse REFUSAL = ClientResponse.newBuilder()
            .setFailure(ClientCodec.encode(
                    new RaftException.Overloaded("too many requests are under way; send less at a time")))
            .build();

    private static final Status DROPPED = Status.RESOURCE_EXHAUSTED.withDescription(
            "the response was dropped, because too many wait for their clients; ask for less at a time");

    private final ClientBudget requests =
            new ClientBudget("refusing requests, because too many are under way; let clients send less at a time");
    private final ClientBudget responses = new ClientBudget("dropping responses, because too many wait for their"
            + " clients; look for a client that is suspended, or asks for much at once");

    private final Runnable onRefusal;

    LimitedCalls(Runnable onRefusal) {
        this.onRefusal = onRefusal;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        var limited = new LimitedCall<>(call);
        var service = next.startCall(limited, headers);
        limited.receive(CALL_BYTES);
        InboundBytes.observeCurrentCall(limited::receive);
        return new SimpleForwardingServerCallListener<>(service) {
            @Override
            public void onMessage(Q request) {
                limited.receiveDecompressed(((MessageLite) request).getSerializedSize());
                if (!limited.isClosed) {
                    super.onMessage(request);
                }
            }

            @Override
            public void onHalfClose() {
                if (limited.isClosed) {
                    return;
                }
                limited.setWorking(true);
                try {
                    super.onHalfClose();
                } catch (RuntimeException | Error failed) { // gRPC closes the call, but not through this class
                    limited.setWorking(false);
                    throw failed;
                }
            }

            @Override
            public void onComplete() {
                limited.end();
                super.onComplete();
            }

            @Override
            public void onCancel() {
                limited.end();
                super.onCancel();
            }
        };
    }

    /** Belongs to the connection's thread until the request is complete, and then to the thread that responds. */
    private final class LimitedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private final ClientBudget.Share request;
        private final ClientBudget.Share response;
        private long receivedBytes;
        private boolean isDropped;
        private boolean isClosed;

        // Guarded by this object's lock, because the client may leave while another thread responds.
        private boolean isWorking;
        private boolean hasEnded;

        LimitedCall(ServerCall<Q, A> call) {
            super(call);
            var connection = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
            request = requests.open(connection);
            response = responses.open(connection);
        }

        @SuppressWarnings("unchecked") // the service has only one method
        void receive(long bytes) {
            receivedBytes += bytes;
            if (!isClosed && !request.tryAcquire(bytes)) {
                onRefusal.run();
                sendHeaders(new Metadata());
                sendMessage((A) REFUSAL);
                close(Status.OK, new Metadata());
            }
        }

        /** A compressed request takes more memory than its bytes on the wire. */
        void receiveDecompressed(long bytes) {
            if (bytes > receivedBytes) {
                receive(bytes - receivedBytes);
            }
        }

        @Override
        public void sendMessage(A message) {
            isDropped = !response.tryAcquire(CALL_BYTES + ((MessageLite) message).getSerializedSize());
            if (isDropped) {
                onRefusal.run();
            } else {
                super.sendMessage(message);
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            isClosed = true;
            setWorking(false);
            super.close(isDropped ? DROPPED : status, trailers);
        }

        /** The node keeps a request that it works on, even if the client has given up. */
        synchronized void setWorking(boolean now) {
            isWorking = now;
            releaseRequestIfDone();
        }

        /** The response has left, or never will. */
        synchronized void end() {
            hasEnded = true;
            response.close();
            releaseRequestIfDone();
        }

        private void releaseRequestIfDone() {
            if (hasEnded && !isWorking) {
                request.close();
            }
        }
    }
}
