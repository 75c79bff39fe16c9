package io.raftkv.raft.internal.transport;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Records why an incoming stream ended. gRPC tells the stream's own listener only that the stream was cancelled, even
 * if gRPC itself ended it because of an oversized message.
 */
public final class StreamEnd extends ServerStreamTracer {

    private static final Context.Key<StreamEnd> KEY = Context.key("raft-transport-stream-end");

    private volatile @Nullable Status status;

    /** Creates one object for each stream of a server. */
    static ServerStreamTracer.Factory factory() {
        return new ServerStreamTracer.Factory() {
            @Override
            public ServerStreamTracer newServerStreamTracer(String fullMethodName, Metadata headers) {
                return new StreamEnd();
            }
        };
    }

    /** The object for the stream whose call starts on this thread. */
    public static StreamEnd ofThisCall() {
        return KEY.get();
    }

    /** A description of the oversized message that ended the stream; null if it ended for another reason. */
    public @Nullable String oversized() {
        var end = status;
        return end != null && end.getCode() == Status.Code.RESOURCE_EXHAUSTED ? end.getDescription() : null;
    }

    @Override
    public Context filterContext(Context context) {
        return context.withValue(KEY, this);
    }

    @Override
    public void streamClosed(Status newStatus) {
        status = newStatus;
    }
}
