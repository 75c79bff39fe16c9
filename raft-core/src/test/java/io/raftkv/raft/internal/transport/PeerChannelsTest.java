package io.raftkv.raft.internal.transport;

import static io.raftkv.raft.transport.TestServers.awaitConnected;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.InternalServer;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.lite.ProtoLiteUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.raft.internal.http2.GrpcServer;
import io.raftkv.raft.internal.http2.Http2;
import io.raftkv.raft.internal.transport.proto.RaftProto;
import io.raftkv.raft.transport.GrpcTransport;
import io.raftkv.raft.transport.GrpcTransportConfig;
import io.raftkv.raft.transport.PeerSecurity;
import io.raftkv.raft.transport.PeerSecurity.ClientAuth;
import io.raftkv.raft.transport.PeerSecurity.Tls;
import io.raftkv.raft.transport.TestServers;
import io.raftkv.raft.transport.Transport;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Other services on the servers' own port. */
@Timeout(600)
@Tag("slow")
class PeerChannelsTest {

    private static final MethodDescriptor<RaftProto.Hello, RaftProto.Hello> ECHO =
            MethodDescriptor.<RaftProto.Hello, RaftProto.Hello>newBuilder()
                    .setType(MethodDescriptor.MethodType.UNARY)
                    .setFullMethodName("test.Echo/Echo")
                    .setRequestMarshaller(ProtoLiteUtils.marshaller(RaftProto.Hello.getDefaultInstance()))
                    .setResponseMarshaller(ProtoLiteUtils.marshaller(RaftProto.Hello.getDefaultInstance()))
                    .build();

    private final TestServers servers = new TestServers(2);
    private final List<Boolean> servedByLean = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        servers.close();
    }

    @Test
    void aServiceIsServedBesideTheTransport() {
        assertEcho(new PeerSecurity.Plaintext());
    }

    @Test
    void aServiceIsSecuredAsTheTransportIs(@TempDir Path files) {
        assertEcho(TestAuthority.create(files, "authority").issue("server", "dns:localhost,ip:127.0.0.1"));
    }

    @ParameterizedTest
    @CsvSource({"0, 7, ''", "0, 8, another bootstrap", "1, 7, belongs to cluster"})
    void everyKindOfCallPassesTheChecksOfAStream(long clusterOffset, long nonce, String refusal) throws Exception {
        var calledConfig = servers.config(1).withServices(List.of(echo()));
        var callerConfig = GrpcTransportConfig.of(
                calledConfig.clusterId() + clusterOffset,
                calledConfig.groupId(),
                2,
                List.of(servers.address(2)),
                Map.of());
        var channels = new PeerChannels(new PeerSecurity.Plaintext());
        var hello = RaftProto.Hello.getDefaultInstance();
        var lasting = channels.openLasting(servers.address(1), 1 << 16);
        try (var called = new GrpcTransport(calledConfig, new SimpleMeterRegistry());
                var caller = channels.newTransport(callerConfig, new SimpleMeterRegistry());
                var single = channels.connect(servers.address(1));
                var anonymous = channels.connectAnonymously(servers.address(1))) {
            called.start(Transport.Receiver.NONE, withNonce(7));
            caller.start(Transport.Receiver.NONE, withNonce(nonce));

            for (ThrowingCallable call : List.<ThrowingCallable>of(
                    () -> single.ask(ECHO, hello, Duration.ofMinutes(5)),
                    () -> ClientCalls.blockingUnaryCall(lasting, ECHO, CallOptions.DEFAULT, hello))) {
                if (refusal.isEmpty()) {
                    assertThatCode(call).doesNotThrowAnyException();
                } else {
                    assertThatThrownBy(call).hasMessageContainingAll("FAILED_PRECONDITION", refusal);
                }
            }
            assertThat(anonymous.ask(ECHO, hello, Duration.ofMinutes(5))).isEqualTo(hello);
        } finally {
            lasting.shutdownNow();
        }
    }

    private static Transport.Introductions withNonce(long nonce) {
        return new Transport.Introductions() {
            @Override
            public Map<Long, Long> nonces() {
                return Map.of(1L, nonce);
            }
        };
    }

    @Test
    void aFileThatCannotBeUsedIsNamed(@TempDir Path files) {
        var missing = files.resolve("missing.pem");

        assertThatThrownBy(() ->
                        PeerChannels.open(servers.address(1), new Tls(missing, missing, missing, ClientAuth.REQUIRED)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("certificate is " + missing + ", which does not exist");
    }

    @ParameterizedTest
    @CsvSource({"lean, false", "lean, true", "grpc-netty, false", "grpc-netty, true"})
    void theChosenHttp2ServesAPeerPortBeforeAndWithItsTransport(String http2, boolean isSecured, @TempDir Path files)
            throws InterruptedException {
        PeerSecurity security = isSecured
                ? TestAuthority.create(files, "authority").issue("server", "dns:localhost,ip:127.0.0.1")
                : new PeerSecurity.Plaintext();
        var before = System.setProperty(Http2.PROPERTY, http2);
        try {
            var early = new PeerChannels(security).listen(servers.address(1), echo());
            try {
                assertEchoed(security);
            } finally {
                early.shutdownNow().awaitTermination();
            }
            assertEcho(security);
        } finally {
            if (before == null) {
                System.clearProperty(Http2.PROPERTY);
            } else {
                System.setProperty(Http2.PROPERTY, before);
            }
        }

        assertThat(servedByLean).containsExactly(http2.equals("lean"), http2.equals("lean"));
    }

    private void assertEcho(PeerSecurity security) {
        var one = servers.start(1, config -> config.withSecurity(security).withServices(List.of(echo())));
        var two = servers.start(2, config -> config.withSecurity(security));
        assertEchoed(security);
        awaitConnected(one, two);
    }

    private void assertEchoed(PeerSecurity security) {
        var address = InetSocketAddress.createUnresolved(
                "localhost", servers.address(1).getPort());
        var hello = RaftProto.Hello.newBuilder().setProtocolVersion(5).build();

        var channel = PeerChannels.open(address, security);
        try {
            var options = CallOptions.DEFAULT.withDeadlineAfter(30, TimeUnit.SECONDS);
            assertThat(ClientCalls.blockingUnaryCall(channel, ECHO, options, hello))
                    .isEqualTo(hello);
        } finally {
            channel.shutdownNow();
        }
    }

    private BindableService echo() {
        return () -> ServerServiceDefinition.builder("test.Echo")
                .addMethod(ECHO, ServerCalls.asyncUnaryCall((request, response) -> {
                    servedByLean.add(InternalServer.SERVER_CONTEXT_KEY.get() instanceof GrpcServer);
                    response.onNext(request);
                    response.onCompleted();
                }))
                .build();
    }
}
