package io.raftkv.server.api.admission;

import com.google.protobuf.ByteString;
import io.grpc.HandlerRegistry;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Answers all calls that this version does not support with {@code UNIMPLEMENTED} and the name of the call.
 * Otherwise {@code etcdctl} would print <em>Method not found</em>, which looks like a network problem.
 */
public final class UnimplementedServices extends HandlerRegistry {

    /** Accepts any method. gRPC calls this only for methods without an implementation, and the request is not read. */
    @Override
    public @Nullable ServerMethodDefinition<?, ?> lookupMethod(String methodName, @Nullable String authority) {
        var method = MethodDescriptor.<ByteString, ByteString>newBuilder()
                .setFullMethodName(methodName)
                .setType(MethodDescriptor.MethodType.UNKNOWN)
                .setRequestMarshaller(EncodedMessage.Marshaller.INSTANCE)
                .setResponseMarshaller(EncodedMessage.Marshaller.INSTANCE)
                .build();
        return ServerMethodDefinition.create(method, (call, headers) -> Responses.refuse(call, refusal(methodName)));
    }

    /**
     * Replaces the status with which a generated base class refuses a method. Keeps every other one, including the
     * refusal of an option by a supported method, which has the same code.
     */
    static Status explain(Status status, String method) {
        boolean isMissing = status.getCode() == Status.Code.UNIMPLEMENTED
                && ("Method " + method + " is unimplemented").equals(status.getDescription());
        return isMissing ? refusal(method) : status;
    }

    private static Status refusal(String methodName) {
        return Status.UNIMPLEMENTED.withDescription("raft-kv does not serve " + methodName + " yet");
    }
}
