import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.raftkv.raft.internal.http2.ConnectionSettings;
import io.raftkv.raft.internal.http2.GrpcServer;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Serves gRPC's test service with {@link GrpcServer}, on the loopback port that the argument names. */
class InteropServer {

    static final String SERVICE = "grpc.testing.TestService";
    static final Metadata.Key<String> INITIAL =
            Metadata.Key.of("x-grpc-test-echo-initial", Metadata.ASCII_STRING_MARSHALLER);
    static final Metadata.Key<byte[]> TRAILING =
            Metadata.Key.of("x-grpc-test-echo-trailing-bin", Metadata.BINARY_BYTE_MARSHALLER);

    // The numbers of the fields in grpc/testing/messages.proto. Empty keeps all fields as unknown ones.
    static final int PAYLOAD = 1;
    static final int BODY = 2;
    static final int RESPONSE_SIZE = 2;
    static final int RESPONSE_PARAMETERS = 2;
    static final int RESPONSE_STATUS = 7;

    public static void main(String[] args) throws Exception {
        var sockets = new ServerBootstrap()
                .group(new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory()))
                .channel(NioServerSocketChannel.class)
                .localAddress(new InetSocketAddress("127.0.0.1", Integer.parseInt(args[0])));
        var settings = new ConnectionSettings(4 << 20, 1 << 20, 100, Duration.ZERO, Duration.ZERO, Duration.ZERO);
        var service = ServerServiceDefinition.builder(SERVICE);
        add(service, "EmptyCall", MethodType.UNARY);
        add(service, "UnaryCall", MethodType.UNARY);
        add(service, "StreamingInputCall", MethodType.CLIENT_STREAMING);
        add(service, "StreamingOutputCall", MethodType.SERVER_STREAMING);
        add(service, "FullDuplexCall", MethodType.BIDI_STREAMING);
        var tracers = new ServerStreamTracer.Factory() {
            @Override
            public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
                return new ServerStreamTracer() {};
            }
        };
        new GrpcServer(sockets, settings, List.of(service.build()), null, tracers, (c, h) -> c.pipeline().addLast(h))
                .start()
                .awaitTermination();
    }

    static void add(ServerServiceDefinition.Builder service, String name, MethodType type) {
        var marshaller = ProtoUtils.marshaller(Empty.getDefaultInstance());
        var method = MethodDescriptor.newBuilder(marshaller, marshaller)
                .setFullMethodName(SERVICE + "/" + name)
                .setType(type);
        service.addMethod(method.build(), (call, headers) -> {
            var initial = new Metadata();
            initial.merge(headers, Set.of(INITIAL));
            var trailers = new Metadata();
            trailers.merge(headers, Set.of(TRAILING));
            call.sendHeaders(initial);
            call.request(1);
            return new Conversation(name, call, trailers);
        });
    }

    static class Conversation extends ServerCall.Listener<Empty> {
        final String method;
        final ServerCall<Empty, Empty> call;
        final Metadata trailers;
        long receivedBytes;
        boolean hasFailed;

        Conversation(String method, ServerCall<Empty, Empty> call, Metadata trailers) {
            this.method = method;
            this.call = call;
            this.trailers = trailers;
        }

        @Override
        public void onMessage(Empty message) {
            var request = message.getUnknownFields();
            for (var status : children(request, RESPONSE_STATUS)) {
                hasFailed = true;
                var text = bytes(status, 2).toStringUtf8();
                call.close(Status.fromCodeValue(number(status, 1)).withDescription(text), trailers);
                return;
            }
            switch (method) {
                case "EmptyCall" -> call.sendMessage(Empty.getDefaultInstance());
                case "UnaryCall" -> sendPayload(number(request, RESPONSE_SIZE));
                case "StreamingInputCall" ->
                    children(request, PAYLOAD).forEach(payload -> receivedBytes += bytes(payload, BODY).size());
                default -> children(request, RESPONSE_PARAMETERS).forEach(wanted -> sendPayload(number(wanted, 1)));
            }
            call.request(1);
        }

        @Override
        public void onHalfClose() {
            if (method.equals("StreamingInputCall")) {
                call.sendMessage(message(1, Field.newBuilder().addVarint(receivedBytes)));
            }
            if (!hasFailed) {
                call.close(Status.OK, trailers);
            }
        }

        void sendPayload(int size) {
            var payload = message(BODY, Field.newBuilder().addLengthDelimited(ByteString.copyFrom(new byte[size])));
            call.sendMessage(message(PAYLOAD, Field.newBuilder().addLengthDelimited(payload.toByteString())));
        }
    }

    static Empty message(int number, Field.Builder field) {
        var fields = UnknownFieldSet.newBuilder().addField(number, field.build());
        return Empty.newBuilder().setUnknownFields(fields.build()).build();
    }

    static int number(UnknownFieldSet message, int field) {
        return message.getField(field).getVarintList().getFirst().intValue();
    }

    static ByteString bytes(UnknownFieldSet message, int field) {
        return message.getField(field).getLengthDelimitedList().getFirst();
    }

    static List<UnknownFieldSet> children(UnknownFieldSet message, int field) {
        var children = new ArrayList<UnknownFieldSet>();
        for (var bytes : message.getField(field).getLengthDelimitedList()) {
            try {
                children.add(UnknownFieldSet.parseFrom(bytes));
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalArgumentException(e);
            }
        }
        return children;
    }
}
