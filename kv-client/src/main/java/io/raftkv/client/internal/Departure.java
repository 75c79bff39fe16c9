package io.raftkv.client.internal;

import io.grpc.Attributes;
import io.grpc.CallCredentials;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.Executor;

/**
 * A tracer for safe retries. Observes whether a call may have left this process, and whether its server says that it
 * had no effect.
 *
 * <p>gRPC holds a call back until its channel is connected, and then creates a stream for it. A call that ended without
 * a stream was never written to a socket, so no server has seen it. Once created, a stream passes through queues that
 * gRPC does not report on reliably, so a created stream counts as sent, unless gRPC retries it transparently.
 */
public final class Departure extends ClientStreamTracer.Factory {
    /** The trailer with which raft-kv says {@value #NONE} if an error alone does not show that a write had no effect. */
    private static final Metadata.Key<String> EFFECT =
            Metadata.Key.of("raftkv-effect", Metadata.ASCII_STRING_MARSHALLER);

    private static final String NONE = "none";

    private volatile boolean possible;
    private volatile boolean withoutEffect;

    // Guarded by this object's lock. At most one of them is true.
    private boolean hasPassedGate;
    private boolean isWithdrawn;

    /** For one call that has not started yet. */
    public Departure() {}

    /**
     * Whether a server may have processed the call. The answer is final only when the call has ended. Safe for use by
     * any thread.
     */
    public boolean isPossible() {
        return possible;
    }

    /** Whether the server has said that the call had no effect. Safe for use by any thread. */
    public boolean isWithoutEffect() {
        return withoutEffect;
    }

    /**
     * Decides that the call will not be sent, unless it is too late for that. Cancelling alone is not enough: if the connection
     * becomes ready at the same moment, the outcome of a write is unknown. Only a call with the {@link #gate} is held back.
     *
     * @return whether the caller should cancel the call
     */
    public synchronized boolean withdraw() {
        isWithdrawn |= !hasPassedGate && !possible;
        return isWithdrawn;
    }

    private synchronized boolean passGate() {
        hasPassedGate = !isWithdrawn;
        return hasPassedGate;
    }

    private synchronized void forgetStream() {
        possible = false;
        hasPassedGate = false;
    }

    /** Stops a withdrawn call. gRPC asks for credentials when it has a connection, just before it creates the stream. */
    public CallCredentials gate() {
        return new CallCredentials() {
            @Override
            public void applyRequestMetadata(RequestInfo call, Executor executor, MetadataApplier applier) {
                if (passGate()) {
                    applier.apply(new Metadata());
                } else {
                    applier.fail(Status.CANCELLED.withDescription("the server was not ready within the dial timeout"));
                }
            }
        };
    }

    /**
     * Called for each stream of the call. gRPC makes a transparent retry only if no server has processed the previous stream,
     * as when it has crossed the GOAWAY of a server that stops (RFC 9113, 8.7). So that stream no longer counts. After a
     * retry that a service config has caused, an even earlier stream may have been processed.
     */
    @Override
    public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
        if (info.isTransparentRetry() && info.getPreviousAttempts() == 0) {
            forgetStream();
        }
        return new ClientStreamTracer() {
            @Override
            public void streamCreated(Attributes transportAttributes, Metadata headers) {
                possible = true;
            }

            @Override
            public void inboundTrailers(Metadata trailers) {
                withoutEffect = NONE.equals(trailers.get(EFFECT));
            }
        };
    }
}
