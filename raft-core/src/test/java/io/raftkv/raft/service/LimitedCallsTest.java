package io.raftkv.raft.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.raftkv.common.FreePorts;
import io.raftkv.raft.internal.http2.Http2;
import io.raftkv.raft.internal.transport.PeerChannels;
import io.raftkv.raft.internal.transport.TestAuthority;
import io.raftkv.raft.internal.transport.proto.ClientProto.ClientFailure;
import io.raftkv.raft.internal.transport.proto.ClientProto.ClientRequest;
import io.raftkv.raft.internal.transport.proto.ClientProto.ClientResponse;
import io.raftkv.raft.internal.transport.proto.RaftClientsGrpc;
import io.raftkv.raft.node.InMemoryStateMachine;
import io.raftkv.raft.node.Queryable;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.transport.LogRecorder;
import io.raftkv.raft.transport.PeerSecurity;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The limit on requests, with a real server on loopback. {@link RaftServerTest} has that on responses. */
class LimitedCallsTest {
    private static final long CLUSTER = 7;
    private static final int MIB = 1 << 20;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final String chosenHttp2 = System.getProperty(Http2.PROPERTY, "lean");
    private final AtomicInteger executed = new AtomicInteger();
    private final Queue<ClientResponse> responses = new ConcurrentLinkedQueue<>();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final LogRecorder log = new LogRecorder();
    private PeerSecurity security = new PeerSecurity.Plaintext();
    private CallOptions options = CallOptions.DEFAULT;
    private volatile CompletableFuture<Void> mayExecute = CompletableFuture.completedFuture(null);
    private int port;

    @TempDir
    Path directory;

    @AfterEach
    void stop() throws Exception {
        System.setProperty(Http2.PROPERTY, chosenHttp2);
        mayExecute.complete(null);
        log.close();
        for (var each : opened.reversed()) {
            each.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"lean, false", "lean, true", "grpc-netty, false"})
    void requestsBeyondTheLimitOfAClientAreRefusedWithoutEffect(String http2, boolean isSecured) throws IOException {
        System.setProperty(Http2.PROPERTY, http2);
        if (isSecured) {
            security = TestAuthority.create(directory, "authority").issue("all", "ip:127.0.0.1");
        }
        var other = start();
        var calls = unfinishedQueries(connect(), 24, MIB);
        await().until(() -> refusals() >= 8);
        assertThat(other.query(ByteBuffer.allocate(MIB)).join().remaining()).isZero();

        calls.forEach(ClientCall::halfClose);
        await().until(() -> responses.size() == 24);

        assertThat(refusals()).isLessThan(24);
        assertThat(executed.get() - 1).isEqualTo(24 - refusals());
        assertThat(log.lines("refusing requests")).isNotEmpty();
    }

    @Test
    void clientsThatFillTheLimitForAllBlockOnlyLargeRequestsUntilTheyLeave() throws IOException {
        var other = start();
        var stuck = Stream.generate(this::connect).limit(4).toList();
        for (var channel : stuck) {
            unfinishedQueries(channel, 1, 16 * MIB - 100);
        }
        await().until(() -> {
            unfinishedQueries(connect(), 1, MIB).getFirst().halfClose();
            return refusals() > 0;
        });

        assertThat(other.propose(ByteBuffer.allocate(1000)).join().remaining()).isZero();
        stuck.forEach(ManagedChannel::shutdownNow);

        assertThat(other.query(ByteBuffer.allocate(MIB)).join().remaining()).isZero();
    }

    @Test
    void compressedRequestsCountWithTheirFullSize() throws IOException {
        var _ = start();
        options = options.withCompression("gzip");

        unfinishedQueries(connect(), 24, MIB);

        await().until(() -> refusals() >= 8);
    }

    @Test
    void requestCountsWhileTheNodeHasItEvenIfItsClientHasGivenUp() throws IOException {
        var _ = start();
        var channel = connect();
        mayExecute = new CompletableFuture<>();
        var abandoned = unfinishedQueries(channel, 1, 16 * MIB - 100).getFirst();
        abandoned.halfClose();
        await().until(() -> executed.get() == 1);
        abandoned.cancel("given up", null);

        unfinishedQueries(channel, 1, MIB);
        await().until(() -> refusals() == 1);

        mayExecute.complete(null);
        await().until(() -> {
            unfinishedQueries(channel, 1, MIB).getFirst().halfClose();
            return executed.get() > 1;
        });
    }

    @Test
    void requestWhoseTimeIsUpBeforeItsTurnIsNeverSent() throws IOException {
        var _ = start();
        try (var hasty = new RaftClient(CLUSTER, List.of("127.0.0.1:" + port), security, Duration.ofNanos(1))) {
            assertThatThrownBy(hasty.propose(ByteBuffer.allocate(MIB))::join)
                    .hasCauseInstanceOf(RaftException.Overloaded.class)
                    .hasMessageContaining("not sent");
        }
    }

    @Test
    void numberOfOpenCallsIsLimitedEvenIfTheyAreEmpty() throws IOException {
        var _ = start();

        unfinishedQueries(connect(), 16_500, 0);

        await().until(() -> refusals() >= 16_500 - 16_384);
    }

    @Test
    void bulkLoadWaitsInTheClientAndIsNeverRefused() throws IOException {
        var client = start();

        Stream.generate(() -> client.propose(ByteBuffer.allocate(MIB)))
                .limit(80)
                .toList()
                .forEach(CompletableFuture::join);

        assertThat(executed).hasValue(80);
        assertThat(log.lines("refusing requests")).isEmpty();
    }

    @Test
    void requestsBehindOneThatIsTooLargeStillSucceed() throws IOException {
        var client = start();

        var tooLarge = client.propose(ByteBuffer.allocate(17 * MIB));
        var behind = client.propose(ByteBuffer.allocate(MIB));

        assertThatThrownBy(tooLarge::join).hasCauseInstanceOf(IllegalArgumentException.class);
        assertThat(behind.join().remaining()).isZero();
        assertThat(executed).hasValue(1);
    }

    /** Starts a server, and returns a client when it has a leader. */
    private RaftClient start() throws IOException {
        port = FreePorts.pick();
        var address = "127.0.0.1:" + port;
        var builder = RaftServer.builder(CLUSTER, 1, address, directory.resolve("data"))
                .security(security)
                .configureNode(node -> node.withRequests(node.maxPendingRequests(), TIMEOUT))
                .serveClients()
                .configureTransport(network -> network.withBackoff(network.minBackoff(), Duration.ofMillis(200)))
                .join(address);
        builder.init(new Counted());
        opened.add(builder.start(new Counted()));
        var client = new RaftClient(CLUSTER, List.of(address), security, TIMEOUT, TIMEOUT);
        opened.add(client);
        var _ = client.members().join();
        return client;
    }

    private ManagedChannel connect() {
        var channel = PeerChannels.open(InetSocketAddress.createUnresolved("127.0.0.1", port), security);
        opened.add(channel::shutdownNow);
        return channel;
    }

    /** A server keeps each question until its call is half-closed. */
    private List<ClientCall<ClientRequest, ClientResponse>> unfinishedQueries(
            ManagedChannel channel, int count, int bytes) {
        var request = ClientRequest.newBuilder()
                .setClusterId(CLUSTER)
                .setQuestion(ByteString.copyFrom(new byte[bytes]))
                .build();
        var calls = new ArrayList<ClientCall<ClientRequest, ClientResponse>>();
        for (int i = 0; i < count; i++) {
            var call = channel.newCall(RaftClientsGrpc.getCallMethod(), options);
            call.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onMessage(ClientResponse response) {
                            responses.add(response);
                        }
                    },
                    new Metadata());
            call.request(1);
            call.sendMessage(request);
            calls.add(call);
        }
        return calls;
    }

    private long refusals() {
        return responses.stream()
                .filter(response -> response.getFailure().getKind() == ClientFailure.Kind.OVERLOADED)
                .count();
    }

    /** Counts its commands and queries. */
    private final class Counted implements InMemoryStateMachine.State<ByteBuffer>, Queryable<ByteBuffer> {
        @Override
        public ByteBuffer apply(ByteBuffer command) {
            return query(command);
        }

        @Override
        public ByteBuffer query(ByteBuffer question) {
            executed.incrementAndGet();
            mayExecute.join();
            return ByteBuffer.allocate(0);
        }

        @Override
        public void save(DataOutput out) {}

        @Override
        public void load(DataInput in) {}
    }
}
