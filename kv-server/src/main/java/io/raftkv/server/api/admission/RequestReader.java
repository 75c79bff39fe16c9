package io.raftkv.server.api.admission;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.RequestChecker;
import java.io.InputStream;

/**
 * Parses a client's message into a request or, if it is malformed, into the {@link Status} with which {@link
 * OpenCalls} ends the call. gRPC itself would answer <em>Application error processing RPC</em>, from which a client
 * cannot tell whether its request was executed, and would log a stack trace each time.
 *
 * <p>Requests may be nested as deeply as {@link RequestChecker} allows, which is deeper than protobuf's default
 * limit of 100 messages, or 50 Txns. Deeper nesting is refused during parsing, before it can overflow the stack.
 */
public record RequestReader(Marshaller<?> marshaller) implements Marshaller<Object> {
    private static final String TOO_DEEP = messageOfTooDeepNesting();

    /** The same service with this parser. Only for a server whose calls pass {@link OpenCalls} before any service. */
    public static ServerServiceDefinition of(ServerServiceDefinition usual) {
        var methods = usual.getMethods().stream().map(RequestReader::reading).toList();
        var descriptor = ServiceDescriptor.newBuilder(
                        usual.getServiceDescriptor().getName())
                .setSchemaDescriptor(usual.getServiceDescriptor().getSchemaDescriptor());
        methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
        var result = ServerServiceDefinition.builder(descriptor.build());
        for (ServerMethodDefinition<?, ?> method : methods) {
            result.addMethod(method);
        }
        return result.build();
    }

    @SuppressWarnings("unchecked") // OpenCalls passes only requests to the handler
    private static <A> ServerMethodDefinition<?, ?> reading(ServerMethodDefinition<?, A> method) {
        var usual = method.getMethodDescriptor();
        Marshaller<?> parser = usual.getRequestMarshaller();
        if (parser instanceof PrototypeMarshaller<?> typed && typed.getMessagePrototype() instanceof Message empty) {
            parser = ProtoUtils.marshallerWithRecursionLimit(empty, RequestChecker.MAX_MESSAGE_DEPTH);
        }
        return ServerMethodDefinition.create(
                usual.toBuilder(new RequestReader(parser), new EncodedMessage.Tolerant<>(usual.getResponseMarshaller()))
                        .build(),
                (ServerCallHandler<Object, A>) method.getServerCallHandler());
    }

    @Override
    public InputStream stream(Object request) {
        throw new UnsupportedOperationException("a server sends no requests");
    }

    @Override
    public Object parse(InputStream stream) {
        try {
            return marshaller.parse(stream);
        } catch (StatusRuntimeException unreadable) {
            Throwable cause = unreadable.getCause();
            String reason = String.valueOf(cause == null ? unreadable.getMessage() : cause.getMessage());
            return Status.INVALID_ARGUMENT.withDescription(
                    reason.equals(TOO_DEEP)
                            ? KvError.TOO_MANY_OPERATIONS.text()
                            : "etcdserver: the request cannot be read: " + reason);
        }
    }

    /** Protobuf has one exception type for all malformed messages, so only the message text identifies this case. */
    private static String messageOfTooDeepNesting() {
        var input = CodedInputStream.newInstance(new byte[0]);
        input.setRecursionLimit(0);
        try {
            input.checkRecursionLimit();
            throw new IllegalStateException("protobuf has no limit for nested messages");
        } catch (InvalidProtocolBufferException tooDeep) {
            return String.valueOf(tooDeep.getMessage());
        }
    }
}
