package io.raftkv.raft.internal.http2;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Lets a service reset the stream of its call, with either {@link Http2}. That frees the responses which the other side
 * does not read, whereas a status would wait behind them. Both reset a stream whose context ends with a timeout.
 */
public final class CallReset extends ServerStreamTracer.Factory {

    private static final Context.Key<Context.@Nullable CancellableContext> CALL = Context.key("resettable call");

    private final ServerStreamTracer.Factory others;

    /** Tracers that make calls resettable, and otherwise do what those of {@code others} do. */
    public CallReset(ServerStreamTracer.Factory others) {
        this.others = others;
    }

    /** The action that resets the current call. Any thread may run it. It has no effect without these tracers. */
    public static Runnable ofCurrentCall() {
        var call = CALL.get();
        return call == null ? () -> {} : () -> call.cancel(new TimeoutException("the service has reset the call"));
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        var other = others.newServerStreamTracer(method, headers);
        return new ServerStreamTracer() {
            @Override
            public Context filterContext(Context context) {
                var call = other.filterContext(context).withCancellation();
                return call.withValue(CALL, call);
            }

            @Override
            public void streamClosed(Status status) {
                other.streamClosed(status);
            }
        };
    }
}
