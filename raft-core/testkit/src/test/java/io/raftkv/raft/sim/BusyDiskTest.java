package io.raftkv.raft.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.core.Log;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.storage.StorageOptions;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Disks that are given more than they can write are busy, not dead. */
@ExtendWith(SilentNodes.class)
class BusyDiskTest {

    private static final int KIB = 1024;

    /** The windows hold more than a disk writes within the election timeout of 1 s, as 64 MiB are for one of 50 MiB/s. */
    private static final int KIB_PER_SECOND = 50;

    private static final RaftConfig.Windows WINDOWS = new RaftConfig.Windows(KIB, 256, 64 * KIB, 64 * KIB, 64 * KIB);

    private static final int SECONDS = 10;

    private final Simulation simulation = new Simulation(1);
    private final SimulatedCluster<Long> cluster = new SimulatedCluster<>(
            simulation,
            3,
            new Trace(0),
            (id, disk) -> new Journal(),
            config -> new RaftNodeConfig(
                    config.clusterId(),
                    config.raft().withWindows(WINDOWS),
                    new StorageOptions(1024 * KIB, KIB),
                    config.maxPendingRequests(),
                    config.maxCommandBytes(),
                    config.requestTimeout(),
                    RaftNodeConfig.PersistEvery.DEFAULTS,
                    config.snapshots()));

    @Test
    void loadAloneDeposesNoLeader() {
        cluster.ids().forEach(id -> cluster.disk(id).limitSpeed(KIB_PER_SECOND * KIB));
        long leader = elect();
        long written = cluster.node(leader).status().commitIndex();
        Set<Long> terms = new HashSet<>();
        offerTooMuch(leader, () -> terms.add(cluster.node(leader).status().term()));
        assertThat(terms).hasSize(1);
        assertThat(cluster.node(leader).status().commitIndex() - written)
                .as("entries of 1 KiB, of which a force covers four, in two sectors of 4 KiB")
                .isBetween(SECONDS * KIB_PER_SECOND / 3L, 1L * SECONDS * KIB_PER_SECOND);
    }

    @Test
    void whatIsCommittedBeforeTheBusyDiskHasItIsAppliedFromMemory() {
        long leader = elect();
        cluster.disk(leader).limitSpeed(KIB_PER_SECOND * KIB);
        long[] furthestBehind = {0};
        offerTooMuch(leader, () -> {
            Log log = cluster.node(leader).raft().log();
            long applied = cluster.node(leader).status().appliedIndex();
            furthestBehind[0] = Math.max(furthestBehind[0], log.commitIndex() - applied);
            assertThat(applied == log.commitIndex() || log.isInMemory(applied + 1))
                    .isTrue();
        });
        assertThat(furthestBehind[0]).isGreaterThan(KIB_PER_SECOND);
    }

    private long elect() {
        simulation.runUntil(() -> cluster.leaders().size() == 1, Duration.ofSeconds(20));
        simulation.runFor(Duration.ofSeconds(1));
        return cluster.leaders().getFirst();
    }

    /** Clients propose four times what the disks write. */
    private void offerTooMuch(long leader, Runnable look) {
        long end = simulation.now() + Duration.ofSeconds(SECONDS).toNanos();
        while (simulation.now() < end) {
            cluster.node(leader).propose(ByteBuffer.allocate(KIB - LogEntry.OVERHEAD_BYTES));
            simulation.runFor(Duration.ofMillis(5));
            look.run();
        }
    }
}
