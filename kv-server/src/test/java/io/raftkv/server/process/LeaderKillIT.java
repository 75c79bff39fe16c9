package io.raftkv.server.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkv.server.process.history.Action;
import io.raftkv.server.process.history.History;
import io.raftkv.server.process.history.Operation;
import io.raftkv.server.process.history.Outcome;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Kills the leader of a cluster of real processes twice, and pauses the third one until another leads. No acknowledged
 * write may be lost, and no client may read a stale value, not even from a leader that wakes up deposed. The log is
 * compacted so often that returning servers need snapshots.
 */
class LeaderKillIT {

    private static final int CLIENTS = 16;
    private static final int KILLS = 2;
    private static final List<String> KEYS = List.of("k0", "k1", "k2", "k3", "k4");

    /** The minimum time for which clients run, and so also the minimum time between kills. */
    private static final Duration RUN = Duration.ofSeconds(10);

    /** How many writes must be acknowledged before a kill, and while the server is down. */
    private static final int WRITES_BETWEEN = 50;

    private static final List<String> SHORT_LOG = List.of("--snapshot-count=200", "--snapshot-catchup-entries=50");

    @RegisterExtension
    final ServerProcesses processes = new ServerProcesses();

    private final History history = new History();

    @Test
    @Timeout(1800)
    void killedAndPausedLeadersLoseNoAcknowledgedWriteAndShowNoStaleValue() {
        try (var cluster = TestCluster.start(processes, SHORT_LOG)) {
            try (var clients = RecordingClients.start(CLIENTS, cluster.endpoints(), KEYS, history)) {
                long start = System.nanoTime();
                for (int kill = 1; kill <= KILLS; kill++) {
                    awaitWrites(clients, start + kill * RUN.toNanos() / (KILLS + 1));
                    killLeaderAndRestartIt(cluster, clients);
                }
                pauseLeader(cluster, clients);
                awaitWrites(clients, start + RUN.toNanos());
                awaitEnoughToProveSomething(clients);
                clients.stop();
            }
            reportWhatWasDone(KeptPromises.check(cluster, history, KEYS));
        }
    }

    /** Restarts the killed server only after the others have continued without it. */
    private void killLeaderAndRestartIt(TestCluster cluster, RecordingClients clients) {
        cluster.awaitCaughtUp();
        var leader = cluster.awaitLeader();
        cluster.kill(leader);
        awaitWrites(clients, System.nanoTime());
        assertThat(cluster.awaitLeader()).isNotEqualTo(leader);
        cluster.start(leader);
        cluster.awaitCaughtUp();
    }

    private void pauseLeader(TestCluster cluster, RecordingClients clients) {
        var leader = cluster.awaitLeader();
        cluster.pause(leader);
        awaitWrites(clients, System.nanoTime());
        cluster.resume(leader);
        cluster.awaitCaughtUp();
    }

    /** Waits until enough writes that began after this call were acknowledged, and at least until {@code notBefore}. */
    private void awaitWrites(RecordingClients clients, long notBefore) {
        long begin = System.nanoTime();
        await(WRITES_BETWEEN + " acknowledged writes")
                .atMost(ServerProcess.TIMEOUT)
                .until(() -> {
                    clients.requireRunning();
                    return System.nanoTime() - notBefore >= 0
                            && history.operations().stream()
                                            .filter(operation ->
                                                    operation.isAcknowledgedWrite() && operation.invokedAt() > begin)
                                            .count()
                                    >= WRITES_BETWEEN;
                });
    }

    private void awaitEnoughToProveSomething(RecordingClients clients) {
        await().atMost(ServerProcess.TIMEOUT).untilAsserted(() -> {
            clients.requireRunning();
            var operations = history.operations();
            assertThat(count(operations, Action.Read.class, Outcome.Saw.class)).isGreaterThan(2 * WRITES_BETWEEN);
            assertThat(count(operations, Action.Put.class, Outcome.Wrote.class)).isGreaterThan(2 * WRITES_BETWEEN);
            assertThat(count(operations, Action.CompareAndSwap.class, Outcome.Wrote.class))
                    .isGreaterThan(WRITES_BETWEEN / 2);
        });
    }

    private static void reportWhatWasDone(List<Operation> operations) {
        long reads = count(operations, Action.Read.class, Outcome.Saw.class);
        long puts = count(operations, Action.Put.class, Outcome.Wrote.class);
        long swaps = count(operations, Action.CompareAndSwap.class, Outcome.Wrote.class);
        long refusedSwaps = count(operations, Action.CompareAndSwap.class, Outcome.Saw.class);
        long unknown = operations.stream().filter(Operation::isUnknown).count();
        System.out.printf(
                "%d kills and a pause: %d reads, %d puts, %d swaps, %d refused swaps, %d writes of unknown outcome; longest %.1f"
                        + " s%n",
                KILLS, reads, puts, swaps, refusedSwaps, unknown, longestSeconds(operations));
    }

    private static long count(
            List<Operation> operations, Class<? extends Action> action, Class<? extends Outcome> outcome) {
        return operations.stream()
                .filter(operation -> action.isInstance(operation.action()) && outcome.isInstance(operation.outcome()))
                .count();
    }

    private static double longestSeconds(List<Operation> operations) {
        return operations.stream()
                        .filter(operation -> !operation.isUnknown())
                        .max(Comparator.comparingLong(operation -> operation.returnedAt() - operation.invokedAt()))
                        .map(operation -> operation.returnedAt() - operation.invokedAt())
                        .orElse(0L)
                / 1e9;
    }
}
