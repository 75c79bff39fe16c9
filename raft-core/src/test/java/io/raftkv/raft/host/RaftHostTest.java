package io.raftkv.raft.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.raft.node.SystemEnvironment;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.Replica;
import io.raftkv.raft.transport.GrpcTransport;
import io.raftkv.raft.transport.GrpcTransportConfig;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mistakes of the program around a host. */
class RaftHostTest {
    private static final long CLUSTER = 0xC0;
    private static final long GROUP_OF_HOSTS = 1;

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

    private RaftHost open() {
        var disk = NioDisk.open(directory);
        return RaftHost.open(HostConfig.of(CLUSTER, 1), new SystemEnvironment("host", disk, transport), disk);
    }
}
