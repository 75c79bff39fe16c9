package io.raftkv.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.raftkv.client.proto.etcdserverpb.AuthGrpc;
import io.raftkv.client.proto.etcdserverpb.ClusterGrpc;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.LeaseGrpc;
import io.raftkv.client.proto.etcdserverpb.MaintenanceGrpc;
import io.raftkv.client.proto.raftkv.KeyspacesGrpc;
import io.raftkv.common.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Answers each request with a response in which all fields are set, and records the requests. */
public final class StubServer implements AutoCloseable {
    static final String REFUSAL = "refused by the test";

    private final List<Object> requests = new CopyOnWriteArrayList<>();
    private final int answers;
    private final Server server;

    /** Starts a server that refuses one request, after the given number of answers. */
    public StubServer(int answers) throws IOException {
        this.answers = answers;
        var builder = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", FreePorts.pick()));
        for (var service : List.of(
                KVGrpc.getServiceDescriptor(),
                AuthGrpc.getServiceDescriptor(),
                ClusterGrpc.getServiceDescriptor(),
                LeaseGrpc.getServiceDescriptor(),
                MaintenanceGrpc.getServiceDescriptor(),
                KeyspacesGrpc.getServiceDescriptor())) {
            var definition = ServerServiceDefinition.builder(service);
            service.getMethods().forEach(method -> definition.addMethod(serve(method)));
            builder.addService(definition.build());
        }
        server = builder.build().start();
    }

    public Endpoint endpoint() {
        return new Endpoint("127.0.0.1", server.getPort());
    }

    public List<Object> requests() {
        return requests;
    }

    private <Q, A> ServerMethodDefinition<Q, A> serve(MethodDescriptor<Q, A> method) {
        return ServerMethodDefinition.create(method, (call, headers) -> {
            call.request(1);
            return new ServerCall.Listener<>() {
                @Override
                public void onMessage(Q request) {
                    requests.add(request);
                    if (requests.size() - 1 == answers) {
                        call.close(Status.INVALID_ARGUMENT.withDescription(REFUSAL), new Metadata());
                        return;
                    }
                    var empty = (Message) method.parseResponse(InputStream.nullInputStream());
                    call.sendHeaders(new Metadata());
                    call.sendMessage(method.parseResponse(
                            filled(empty.toBuilder(), "text").toByteString().newInput()));
                    call.close(Status.OK, new Metadata());
                }
            };
        });
    }

    /** Lists get two elements. Booleans stay false, so that no range has a further page. */
    private static Message filled(Message.Builder message, String text) {
        for (var field : message.getDescriptorForType().getFields()) {
            if (field.getContainingOneof() != null && message.hasOneof(field.getContainingOneof())) {
                continue;
            }
            Object value = valueOf(message, field, text);
            message.setField(field, field.isRepeated() ? List.of(value, valueOf(message, field, text + "2")) : value);
        }
        return message.build();
    }

    private static Object valueOf(Message.Builder message, FieldDescriptor field, String text) {
        return switch (field.getJavaType()) {
            case MESSAGE -> filled(message.newBuilderForField(field), text);
            case ENUM -> field.getEnumType().getValues().get(1);
            case STRING -> text;
            case BYTE_STRING -> ByteString.copyFromUtf8(text);
            case LONG -> 600L;
            case INT -> 3;
            default -> field.getDefaultValue();
        };
    }

    @Override
    public void close() {
        server.shutdownNow();
    }
}
