package io.raftkv.raft.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.internal.node.status.RaftMetrics;
import io.raftkv.raft.storage.NioDisk;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the owner of a real node sees when that blocks, fails or is closed. */
class EndOfANodeTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final MeterRegistry registry = new SimpleMeterRegistry();
    private final Semaphore gate = new Semaphore(0);
    private RaftNode<Long> node;

    @TempDir
    Path directory;

    @AfterEach
    void close() {
        gate.release(100);
        node.close();
    }

    @Test
    void readsTimeOutWhileTheStateMachineBlocks() {
        start(Duration.ofSeconds(1));
        await().until(() -> {
            var _ = node.propose(ByteBuffer.allocate(0));
            return gate.hasQueuedThreads();
        });

        await().untilAsserted(() -> assertThatThrownBy(() -> node.query(() -> 1).get(1, TimeUnit.MINUTES))
                .hasCauseInstanceOf(RaftException.TimedOut.class));
    }

    @Test
    void closeFailsWaitingReadsBeforeItWaitsForTheStateMachine() {
        start(TIMEOUT);
        var _ = node.propose(ByteBuffer.allocate(0));
        await().until(gate::hasQueuedThreads);
        var query = node.query(() -> 1);

        Thread.startVirtualThread(node::close);

        assertThat(query).failsWithin(TIMEOUT).withThrowableThat().withCauseInstanceOf(RaftException.Stopped.class);
    }

    @Test
    void secondNodeOnARegistryLeavesTheGaugesOfTheFirst() {
        start(TIMEOUT);

        var second = new RaftMetrics(registry);
        second.observe(node::status);
        second.removeGauges();

        assertThat(registry.find("raft.term").gauge()).isNotNull();
    }

    @Test
    void requestThatWaitsWhenTheNodeFailsIsToldWhy() {
        start(TIMEOUT);
        var _ = node.propose(ByteBuffer.allocate(1));
        await().until(gate::hasQueuedThreads);
        var query = node.query(() -> 1);

        gate.release();

        assertThatThrownBy(query::join)
                .hasCauseInstanceOf(RaftException.Stopped.class)
                .hasRootCauseMessage("a bad command");
    }

    @Test
    void closedNodeDoesNotLeadAndLeavesTheGaugesToItsSuccessor() {
        start(TIMEOUT);
        await().until(() -> node.status().role() == RoleName.LEADER);

        node.close();

        assertThat(node.status().role()).isEqualTo(RoleName.FOLLOWER);
        assertThat(node.status().leader()).isZero();
        assertThat(registry.getMeters())
                .extracting(meter -> meter.getId().getName())
                .doesNotContain("raft.term", "raft.queue.size", "raft.proposals.pending");
        start(TIMEOUT);
        await().until(() -> registry.get("raft.is.leader").gauge().value() == 1);
    }

    private void start(Duration requestTimeout) {
        var disk = NioDisk.open(directory);
        var raft = RaftConfig.of(1, Configuration.of(new TreeMap<>(Map.of(1L, ""))))
                .withTimers(requestTimeout, Duration.ofMillis(100));
        node = RaftNode.start(
                RaftNodeConfig.of(7, raft).withRequests(1_000, requestTimeout),
                new SystemEnvironment("test", disk, new NoNetwork())
                        .withHeadStart(raft.electionTimeout().multipliedBy(2)),
                new InMemoryStateMachine<>(disk, new Gated(gate)),
                registry);
    }
}
