package io.raftkv.raft.internal.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.protobuf.lite.ProtoLiteUtils;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.raftkv.raft.internal.http2.Http2;
import io.raftkv.raft.internal.transport.proto.RaftProto.Hello;
import io.raftkv.raft.transport.PeerSecurity;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Questions to a service on a peer port. */
@Timeout(600)
@Tag("slow")
class PeerConnectionTest {

    private static final Duration LONG = Duration.ofMinutes(5);
    private static final PeerSecurity PLAIN = new PeerSecurity.Plaintext();
    private static final Hello REFUSED = question(1_000);
    private static final Hello IGNORED = question(1_001);

    private static final MethodDescriptor<Hello, Hello> ECHO = MethodDescriptor.<Hello, Hello>newBuilder()
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("test.Echo/Echo")
            .setRequestMarshaller(ProtoLiteUtils.marshaller(Hello.getDefaultInstance()))
            .setResponseMarshaller(ProtoLiteUtils.marshaller(Hello.getDefaultInstance()))
            .build();

    private final List<Server> servers = new ArrayList<>();
    private final Set<SocketAddress> clients = ConcurrentHashMap.newKeySet();
    private final List<Hello> asked = new CopyOnWriteArrayList<>();
    private final String chosenHttp2 = System.getProperty(Http2.PROPERTY, "lean");

    @AfterEach
    void close() {
        System.setProperty(Http2.PROPERTY, chosenHttp2);
        servers.forEach(Server::shutdownNow);
    }

    @ParameterizedTest
    @CsvSource({"lean, lean, false", "lean, lean, true", "grpc-netty, lean, true", "lean, grpc-netty, true"})
    void questionsShareOneConnection(String serverHttp2, String clientHttp2, boolean isSecured, @TempDir Path files)
            throws StatusException {
        var security = isSecured ? TestAuthority.create(files, "authority").issue("server", "ip:127.0.0.1") : PLAIN;
        System.setProperty(Http2.PROPERTY, serverHttp2);
        int port = listen(security, 0);
        System.setProperty(Http2.PROPERTY, clientHttp2);

        try (var connection = new PeerChannels(security).connect(loopback(port))) {
            assertThat(connection.isConnected()).isFalse();
            for (int i = 1; i <= 20; i++) {
                assertThat(connection.ask(ECHO, question(i), LONG)).isEqualTo(question(i));
            }
            assertThat(connection.isConnected()).isTrue();
        }

        assertThat(clients).hasSize(1);
    }

    @Test
    void aServerIsNotAskedIfItsCertificateNamesAnotherHost(@TempDir Path files) {
        var security = TestAuthority.create(files, "authority").issue("server", "dns:elsewhere.invalid");

        try (var connection = new PeerChannels(security).connect(loopback(listen(security, 0)))) {
            assertThatThrownBy(() -> connection.ask(ECHO, question(1), LONG)).hasStackTraceContaining("127.0.0.1");
        }

        assertThat(asked).isEmpty();
    }

    @Test
    void theNextAddressOfANameIsTriedIfNobodyListensAtTheFirst() throws StatusException {
        HostLookup hosts = host -> new InetAddress[] {InetAddress.getByName("::1"), InetAddress.getByName("127.0.0.1")};

        try (var connection = connect(listen(PLAIN, 0), hosts)) {
            assertThat(connection.ask(ECHO, question(1), LONG)).isEqualTo(question(1));
        }
    }

    @Test
    void aRefusalIsReportedAndNotAskedAgainAtAnotherAddress() throws Exception {
        var address = InetAddress.getByName("127.0.0.1");

        try (var connection = connect(listen(PLAIN, 0), host -> new InetAddress[] {address, address})) {
            assertThatThrownBy(() -> connection.ask(ECHO, REFUSED, LONG)).hasMessage("UNAVAILABLE: not now");
            assertThat(connection.ask(ECHO, question(1), LONG)).isEqualTo(question(1));
        }

        assertThat(asked).containsExactly(REFUSED, question(1));
        assertThat(clients).as("connections").hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"lean", "grpc-netty"})
    void aQuestionGoesToTheNextAddressOnlyIfNoServerHasSeenIt(String http2) throws Exception {
        System.setProperty(Http2.PROPERTY, http2);
        var address = InetAddress.getByName("127.0.0.1");
        try (var socket = new ServerSocket(0, 3, address);
                var connection =
                        connect(socket.getLocalPort(), host -> new InetAddress[] {address, address, address})) {
            var accepted = new AtomicInteger();
            Thread.ofPlatform().daemon().start(() -> closeOneAndBreakTheOthers(socket, accepted));

            assertThatThrownBy(() -> connection.ask(ECHO, question(1), LONG)).isInstanceOf(StatusException.class);

            assertThat(accepted).hasValue(2);
        }
    }

    /** Like a proxy without a server behind it, and then like a server that crashes when it has a request. */
    private static void closeOneAndBreakTheOthers(ServerSocket socket, AtomicInteger accepted) {
        byte[] emptySettings = {0, 0, 0, 4, 0, 0, 0, 0, 0};
        while (!socket.isClosed()) {
            try (var client = socket.accept()) {
                if (accepted.incrementAndGet() > 1) {
                    client.getOutputStream().write(emptySettings);
                    awaitRequestAndAcknowledgement(new DataInputStream(client.getInputStream()));
                    client.setSoLinger(true, 0);
                }
            } catch (IOException closed) {
                // The test is over, or the client has left.
            }
        }
    }

    private static void awaitRequestAndAcknowledgement(DataInputStream frames) throws IOException {
        frames.skipNBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".length());
        boolean hasRequest = false;
        boolean hasAcknowledgement = false;
        while (!hasRequest || !hasAcknowledgement) {
            int lengthAndType = frames.readInt();
            int flags = frames.readByte();
            frames.skipNBytes(Integer.BYTES + (long) (lengthAndType >>> Byte.SIZE));
            hasRequest |= (byte) lengthAndType == Http2FrameTypes.DATA;
            hasAcknowledgement |= (byte) lengthAndType == Http2FrameTypes.SETTINGS && flags == Http2Flags.ACK;
        }
    }

    @Test
    void anUnknownNameIsTheCauseOfTheFailure() {
        try (var connection = connect(1, host -> {
            throw new UnknownHostException(host);
        })) {
            assertThatThrownBy(() -> connection.ask(ECHO, question(1), LONG))
                    .hasRootCauseInstanceOf(UnknownHostException.class);
        }
    }

    @Test
    void aConnectionOnWhichNoAnswerCameInTimeIsReplaced() throws StatusException {
        try (var connection = new PeerChannels(PLAIN).connect(loopback(listen(PLAIN, 0)))) {
            connection.ask(ECHO, question(1), LONG);

            var late = catchThrowableOfType(
                    StatusException.class, () -> connection.ask(ECHO, IGNORED, Duration.ofMillis(1)));

            assertThat(late.getStatus().getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
            assertThat(late.getStatus().getDescription()).isEqualTo("no answer within 1 ms");
            assertThat(connection.ask(ECHO, question(2), LONG)).isEqualTo(question(2));
        }
        assertThat(clients).hasSize(2);
    }

    @Test
    void aServerThatStopsGracefullyIsAskedAgainAfterItsRestart() throws Exception {
        int port = listen(PLAIN, 0);
        try (var connection = new PeerChannels(PLAIN).connect(loopback(port))) {
            connection.ask(ECHO, question(1), LONG);

            servers.getFirst().shutdown().awaitTermination();
            while (connection.isConnected()) {
                Thread.sleep(1);
            }
            listen(PLAIN, port);

            assertThat(connection.ask(ECHO, question(2), LONG)).isEqualTo(question(2));
        }
    }

    private static Hello question(int number) {
        return Hello.newBuilder().setProtocolVersion(number).build();
    }

    private static InetSocketAddress loopback(int port) {
        return new InetSocketAddress("127.0.0.1", port);
    }

    private static PeerConnection connect(int port, HostLookup hosts) {
        return new PeerConnection(InetSocketAddress.createUnresolved("kv_1", port), null, hosts, Metadata::new);
    }

    private int listen(PeerSecurity security, int port) {
        var answering = ServerCalls.asyncUnaryCall(this::answer);
        var service = ServerServiceDefinition.builder("test.Echo").addMethod(ECHO, (call, headers) -> {
            clients.add(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
            return answering.startCall(call, headers);
        });
        var server = new PeerChannels(security).listen(loopback(port), service::build);
        servers.add(server);
        return server.getPort();
    }

    private void answer(Hello question, StreamObserver<Hello> response) {
        asked.add(question);
        if (question.equals(REFUSED)) {
            response.onError(Status.UNAVAILABLE.withDescription("not now").asException());
        } else if (!question.equals(IGNORED)) {
            response.onNext(question);
            response.onCompleted();
        }
    }
}
