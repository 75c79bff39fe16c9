package io.raftkv.raft.internal.transport;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Lets a service on a peer port see the bytes of its call as they arrive. gRPC itself shows a request only when it
 * has buffered all of it.
 */
public final class InboundBytes extends ServerStreamTracer.Factory {

    private static final Context.Key<@Nullable Tracer> CALL = Context.key("inbound bytes");

    private final ServerStreamTracer.Factory others;

    /** Tracers that report inbound bytes, and otherwise do what those of {@code others} do. */
    public InboundBytes(ServerStreamTracer.Factory others) {
        this.others = others;
    }

    /**
     * Observes the call that is starting on this thread. Fails without these tracers, so that no limit is silently off.
     *
     * @param observer gets the size of each part, on the connection's thread, before its message is delivered. It may
     *     close the call
     */
    public static void observeCurrentCall(LongConsumer observer) {
        Objects.requireNonNull(CALL.get(), "the call has not come through a peer port").observer = observer;
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        return new Tracer(others.newServerStreamTracer(method, headers));
    }

    private static final class Tracer extends ServerStreamTracer {
        private final ServerStreamTracer other;
        private LongConsumer observer = bytes -> {};

        Tracer(ServerStreamTracer other) {
            this.other = other;
        }

        @Override
        public Context filterContext(Context context) {
            return other.filterContext(context).withValue(CALL, this);
        }

        @Override
        public void inboundWireSize(long bytes) {
            observer.accept(bytes);
        }

        @Override
        public void streamClosed(Status status) {
            other.streamClosed(status);
        }
    }
}
