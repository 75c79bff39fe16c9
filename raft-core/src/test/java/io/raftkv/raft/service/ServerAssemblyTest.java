package io.raftkv.raft.service;

import static io.raftkv.raft.session.Sum.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.session.FileSum;
import io.raftkv.raft.session.Sum;
import io.raftkv.raft.transport.LogRecorder;
import io.raftkv.raft.transport.PeerSecurity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The settings, the start, the limits and the meters of a server. */
class ServerAssemblyTest extends LoopbackServers {

    @Test
    void settingsThatAreGivenTwiceAddUpOrAreReported() {
        var registries = List.of(new SimpleMeterRegistry(), new SimpleMeterRegistry());
        var builder = initialMember(1, 1)
                .meters(registries.getFirst())
                .meters(registries.getLast())
                .configureRaft(raft -> raft.withRetainedEntries(1))
                .configureNode(node -> node.withMaxCommandBytes(100))
                .configureNode(node -> node)
                .configureTransport(network -> network.withServices(List.of()));
        try (var log = new LogRecorder()) {
            builder.compareStatesEvery(Duration.ofHours(1))
                    .compareStatesEvery(TIMEOUT)
                    .compareStatesEvery(TIMEOUT);
            assertThat(log.lines("given twice")).hasSize(1);
        }
        var server = builder.start(new Sum());
        servers.put(1L, server);

        assertThat(server.node().raft().config().electionTimeout()).hasMillis(500);
        assertThatThrownBy(() -> server.node().propose(ByteBuffer.allocate(101)))
                .isInstanceOf(IllegalArgumentException.class);
        client(CLUSTER, 1).propose(bytes(1)).join();
        for (var registry : registries) {
            assertThat(registry.get("raft.sessions").gauge().value()).isPositive();
            assertThat(registry.get("raft.client.requests")
                            .tags("kind", "command", "outcome", "ok")
                            .timer()
                            .count())
                    .isPositive();
        }
        server.close();
        assertThat(registries)
                .allMatch(registry -> registry.find("raft.sessions").gauge() == null);
    }

    @ParameterizedTest
    @ValueSource(strings = {"port", "identity", "setting", "certificate"})
    void startThatFailsLeavesNothingOpen(String wrong) throws IOException {
        var state = new FileSum();
        var registry = new SimpleMeterRegistry();
        builder(CLUSTER, 97).init(state);
        try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Path missing = directory.resolve("missing");
            var builder = switch (wrong) {
                case "port" -> builder(CLUSTER, 97).listenOn((InetSocketAddress) taken.getLocalSocketAddress());
                case "identity" -> RaftServer.builder(CLUSTER + 1, 97, address(97), directory.resolve("7-97"));
                case "setting" ->
                    builder(CLUSTER, 97).configureTransport(network -> {
                        throw new IllegalArgumentException();
                    });
                default ->
                    builder(CLUSTER, 97)
                            .security(
                                    new PeerSecurity.Tls(missing, missing, missing, PeerSecurity.ClientAuth.REQUIRED));
            };
            assertThatThrownBy(() -> builder.meters(registry).join(address(97)).start(state));
        }

        assertThat(state.isOpen()).isFalse();
        assertThat(registry.find("raft.term").gauge()).isNull();
        await().until(() -> Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().matches("raft-(97/|transport-61).*")));
        builder(CLUSTER, 97).join(address(97)).start(state).node().close();
        assertThat(state.isOpen()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000, 100_000})
    void withoutAMajorityCommandsTimeOutAndAreBoundedInBytes(int size) {
        var registry = new SimpleMeterRegistry();
        var server = initialMember(1, 2)
                .configureNode(node -> node.withRequests(1_000, Duration.ofDays(1)))
                .meters(registry)
                .start(new Sum());
        servers.put(1L, server);
        assertThatThrownBy(server.propose(bytes(1), Duration.ofMillis(10))::join)
                .hasCauseInstanceOf(RaftException.OutcomeUnknown.class);

        for (int bytes = 0; bytes < 32 << 20; bytes += size) {
            var _ = server.propose(ByteBuffer.allocate(size));
        }
        assertThat(server.propose(ByteBuffer.allocate(size)).exceptionNow())
                .isInstanceOf(RaftException.Overloaded.class);
        var pending = registry.get("raft.sessions.pending.bytes").gauge();
        assertThat(pending.value()).isPositive().isLessThanOrEqualTo(32 << 20);
        server.node().close();
        await().until(() -> pending.value() == 0);
    }
}
