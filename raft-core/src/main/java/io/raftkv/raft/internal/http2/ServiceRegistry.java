package io.raftkv.raft.internal.http2;

import io.grpc.Context;
import io.grpc.HandlerRegistry;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.netty.util.AsciiString;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What the calls of one server need from it. Immutable. */
final class ServiceRegistry {

    private final Map<AsciiString, ServerMethodDefinition<?, ?>> byPath = new HashMap<>();
    private final @Nullable HandlerRegistry others;
    private final ServerStreamTracer.Factory tracers;
    private final Context context;

    ServiceRegistry(
            List<ServerServiceDefinition> services,
            @Nullable HandlerRegistry others,
            ServerStreamTracer.Factory tracers,
            Context context) {
        for (var service : services) {
            for (var method : service.getMethods()) {
                byPath.put(AsciiString.of("/" + method.getMethodDescriptor().getFullMethodName()), method);
            }
        }
        this.others = others;
        this.tracers = tracers;
        this.context = context;
    }

    /** The method that a request's path names; null if there is none. */
    @Nullable
    ServerMethodDefinition<?, ?> find(CharSequence path) {
        var method = byPath.get(AsciiString.of(path));
        return method != null || others == null ? method : others.lookupMethod(nameIn(path));
    }

    /** The full name of the method in a path, which is not empty. */
    static String nameIn(CharSequence path) {
        return path.toString().substring(1);
    }

    ServerStreamTracer.Factory tracers() {
        return tracers;
    }

    /** The parent of each call's context. */
    Context context() {
        return context;
    }
}
