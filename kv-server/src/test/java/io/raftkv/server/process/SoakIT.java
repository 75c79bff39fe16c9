package io.raftkv.server.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkv.server.process.history.History;
import io.raftkv.server.process.history.Operation;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Randomly kills, pauses and restarts one server at a time while clients write and read. The logs are compacted so
 * often that returning servers need snapshots. Runs every night, and with {@code -Draftkv.soak.seconds=600 -Draftkv.soak.seed=N}.
 */
@Tag("slow")
class SoakIT {

    private static final int CLIENTS = 8;
    private static final List<String> KEYS =
            IntStream.range(0, 20).mapToObj(i -> "key-" + i).toList();
    private static final Duration RUN = Duration.ofSeconds(Long.getLong("raftkv.soak.seconds", 15));
    private static final long SEED = Long.getLong("raftkv.soak.seed", 1);

    /** How many writes must be acknowledged between two faults, and during a fault. */
    private static final int WRITES_BETWEEN = 100;

    @RegisterExtension
    final ServerProcesses processes = new ServerProcesses();

    private final History history = new History();
    private final SplittableRandom random = new SplittableRandom(SEED);

    @Test
    @EnabledIfSystemProperty(named = "raftkv.soak.seconds", matches = ".+", disabledReason = "runs every night")
    void randomKillsPausesAndRestartsBreakNoPromise() {
        try (var cluster =
                TestCluster.start(processes, List.of("--snapshot-count=200", "--snapshot-catchup-entries=50"))) {
            int faults = 0;
            try (var clients = RecordingClients.start(CLIENTS, cluster.endpoints(), KEYS, history)) {
                long end = System.nanoTime() + RUN.toNanos();
                while (System.nanoTime() < end) {
                    awaitWrites(clients);
                    oneFault(cluster, clients);
                    faults++;
                }
                clients.stop();
            }
            List<Operation> done = KeptPromises.check(cluster, history, KEYS);
            long writes = done.stream().filter(Operation::isAcknowledgedWrite).count();
            System.out.printf(
                    "soak of %d s, seed %d: %d faults, %d operations, %d acknowledged writes, %d of unknown outcome%n",
                    RUN.toSeconds(),
                    SEED,
                    faults,
                    done.size(),
                    writes,
                    done.stream().filter(Operation::isUnknown).count());
            assertThat(faults).isPositive();
        }
    }

    /**
     * Two of the three servers always run, so clients can continue. The affected server catches up before the next
     * fault.
     */
    private void oneFault(TestCluster cluster, RecordingClients clients) {
        TestMember leader = cluster.awaitLeader();
        TestMember victim = random.nextBoolean()
                ? leader
                : cluster.members().get(random.nextInt(cluster.members().size()));
        if (random.nextInt(3) == 0) {
            cluster.pause(victim);
            awaitWrites(clients);
            cluster.resume(victim);
        } else {
            cluster.kill(victim);
            for (int i = 0; i < 1 + random.nextInt(4); i++) {
                awaitWrites(clients);
            }
            cluster.start(victim);
        }
        cluster.awaitCaughtUp();
    }

    /** Waits until enough writes that began after this call were acknowledged. */
    private void awaitWrites(RecordingClients clients) {
        long before = acknowledged();
        await(WRITES_BETWEEN + " acknowledged writes")
                .atMost(ServerProcess.TIMEOUT)
                .until(() -> {
                    clients.requireRunning();
                    return acknowledged() - before >= WRITES_BETWEEN;
                });
    }

    private long acknowledged() {
        return history.operations().stream()
                .filter(Operation::isAcknowledgedWrite)
                .count();
    }
}
