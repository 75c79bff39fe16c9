package io.raftkv.raft.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.node.Environment;
import io.raftkv.raft.node.InMemoryStateMachine;
import io.raftkv.raft.node.RaftListener;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.node.SystemEnvironment;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.Replica;
import io.raftkv.raft.transport.GrpcTransport;
import io.raftkv.raft.transport.GrpcTransportConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mistakes of the program around a host. */
class RaftHostTest {
    private static final long CLUSTER = 0xC0;
    private static final long GROUP_OF_HOSTS = 1;
    private static final int COMMANDS = 100;

    private final GrpcTransport transport = new GrpcTransport(
            GrpcTransportConfig.of(
                    CLUSTER,
                    GROUP_OF_HOSTS,
                    1,
                    List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
                    Map.of()),
            new SimpleMeterRegistry());

    @TempDir
    Path directory;

    @AfterEach
    void stop() {
        transport.close();
    }

    @Test
    void closedHostCannotChangeTheDirectoryOfItsSuccessor() {
        var replica = new Replica(2, 1);
        var closed = open();
        closed.create(replica);
        closed.close();

        try (var successor = open()) {
            assertThatIllegalStateException().isThrownBy(() -> closed.delete(replica));
            assertThatIllegalStateException().isThrownBy(() -> closed.create(new Replica(3, 1)));
            assertThatIllegalStateException().isThrownBy(() -> closed.environmentOf(replica));

            assertThat(successor.replicas()).containsExactly(replica);
        }
    }

    @Test
    void groupWithTheIdOfTheTransportsOwnIsRefused() {
        try (var host = open()) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> host.create(new Replica(GROUP_OF_HOSTS, 1)))
                    .withMessageContaining("choose another id");
        }
    }

    @Test
    void interruptedThreadClosesAHostAndKeepsItsInterrupt() {
        var host = open();

        Thread.currentThread().interrupt();
        try {
            host.close();
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }

        open().close();
    }

    @Test
    void refusedSecondStartLeavesTheRunningReplicaAlone() {
        var replica = new Replica(2, 1);
        try (var host = open()) {
            host.create(replica);
            var first = host.environmentOf(replica);
            var second = host.environmentOf(replica);
            try (var node = start(first)) {
                proposeLargeCommands(node);
                assertThatIllegalStateException().isThrownBy(() -> start(second));
                assertThatIllegalStateException().isThrownBy(() -> start(first));
                assertThatIllegalStateException().isThrownBy(() -> host.delete(replica));
                proposeLargeCommands(node);
            }
        }

        try (var host = open();
                var node = start(host.environmentOf(replica))) {
            assertThat(node.propose(increment(8)).join()).isEqualTo(2 * COMMANDS + 1);
        }
    }

    @Test
    void environmentOfAClosedNodeIsRefused() {
        var replica = new Replica(2, 1);
        try (var host = open()) {
            host.create(replica);
            var environment = host.environmentOf(replica);
            start(environment).close();

            assertThatIllegalStateException()
                    .isThrownBy(() -> start(environment))
                    .withMessageContaining("environmentOf");
        }
    }

    @Test
    void deletingAReplicaFollowsNoLinks(@TempDir Path outside) throws IOException {
        var replica = new Replica(2, 1);
        Path backup = Files.writeString(outside.resolve("backup"), "kept");
        try (var host = open()) {
            host.create(replica);
            Files.createSymbolicLink(directory.resolve("replicas/" + replica + "/backups"), outside);

            host.delete(replica);

            assertThat(host.replicas()).isEmpty();
            assertThat(backup).exists();
        }
    }

    @Test
    void blockedListenersDelayNoOtherListener() throws InterruptedException {
        int listeners = Runtime.getRuntime().availableProcessors() + 2;
        var told = new CountDownLatch(listeners);
        var end = new CompletableFuture<Void>();
        var replica = new Replica(2, 1);
        try (var host = open()) {
            host.create(replica);
            try (var node = start(host.environmentOf(replica))) {
                for (int i = 0; i < listeners; i++) {
                    node.addListener(new RaftListener() {
                        @Override
                        public void becameLeader(long fencingToken) {
                            told.countDown();
                            end.join();
                        }
                    });
                }

                assertThat(told.await(1, TimeUnit.MINUTES)).isTrue();
            } finally {
                end.complete(null);
            }
        }
    }

    @Test
    void answerArrivesAlthoughItsExecutorThrows() {
        var replica = new Replica(2, 1);
        try (var host = open()) {
            host.create(replica);
            try (var node = start(host.environmentOf(replica))) {
                node.completeOn(task -> {
                    throw new IllegalStateException("not started");
                });

                assertThat(node.propose(increment(8))).succeedsWithin(Duration.ofMinutes(1));
            }
        }
    }

    private static RaftNode<Long> start(Environment environment) {
        var members = Configuration.of(new TreeMap<>(Map.of(1L, RaftHost.addressOf(1))));
        var config =
                RaftNodeConfig.of(CLUSTER, RaftConfig.of(1, members)).withRequests(COMMANDS, Duration.ofMinutes(1));
        var counter = new InMemoryStateMachine<>(environment.disk(), new Hosts.Counter());
        return RaftNode.start(config, environment, counter, new SimpleMeterRegistry());
    }

    private static void proposeLargeCommands(RaftNode<Long> node) {
        for (int i = 0; i < COMMANDS; i++) {
            node.propose(increment(3_000)).join();
        }
    }

    private static ByteBuffer increment(int bytes) {
        return ByteBuffer.allocate(bytes).putLong(0, 1);
    }

    private RaftHost open() {
        var disk = NioDisk.open(directory);
        return RaftHost.open(
                HostConfig.of(CLUSTER, 1), new SystemEnvironment("host", disk, transport).withSharedThreads(), disk);
    }
}
