package io.raftkv.raft.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.node.RaftNodeConfig;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random loops of a node stall while the others continue, so reads, writes and snapshots overtake each other. */
@ExtendWith(SilentNodes.class)
@Tag("slow")
class StalledLoopsTest {
    private static final int ROUNDS = 30;
    private static final RaftConfig.Windows WITHOUT_CACHE = new RaftConfig.Windows(256, 2, 4096, 1 << 16, 0);

    static LongStream seeds() {
        return LongStream.rangeClosed(1, 20);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyRequestEndsAndEveryServerCatchesUp(long seed) {
        var simulation = new Simulation(seed);
        var random = simulation.random("stalls");
        var journals = List.of(new Journal(), new Journal(), new Journal());
        var cluster = new SimulatedCluster<>(
                simulation, 3, new Trace(0), (id, disk) -> journals.get((int) id - 1), StalledLoopsTest::small);
        var answers = new ArrayList<CompletableFuture<?>>();
        for (int round = 0; round < ROUNDS; round++) {
            long victim = random.nextLong(1, 4);
            var environment = (SimulatedEnvironment) cluster.environment(victim);
            for (int step = 0; step < 30; step++) {
                var node = cluster.node(random.nextLong(1, 4));
                answers.add(node.propose(ByteBuffer.allocate(Long.BYTES).putLong(0, answers.size())));
                answers.add(node.read());
                simulation.runFor(Duration.ofNanos(random.nextLong(2_000_000)));
                if (random.nextInt(15) == 0) {
                    environment.stallLoops(0.3);
                }
                simulation.runFor(Duration.ofMillis(random.nextInt(60)));
            }
            environment.stallLoops(0);
        }
        simulation.runFor(Duration.ofSeconds(20));

        assertThat(answers).allMatch(CompletableFuture::isDone);
        var reads = cluster.ids().stream().map(id -> cluster.node(id).read()).toList();
        simulation.runFor(Duration.ofSeconds(1));
        assertThat(reads).allSatisfy(read -> assertThat(read).isCompleted());
        var commands = journals.getFirst().commandIds();
        assertThat(commands).isNotEmpty().doesNotHaveDuplicates();
        assertThat(journals).allSatisfy(each -> assertThat(each.commandIds()).isEqualTo(commands));
    }

    private static RaftNodeConfig small(RaftNodeConfig usual) {
        var raft = usual.raft().withWindows(WITHOUT_CACHE).withRetainedEntries(0);
        return RaftNodeConfig.of(usual.clusterId(), raft)
                .withStorage(usual.storage())
                .withPersistEvery(new RaftNodeConfig.PersistEvery(5, 1 << 20))
                .withSnapshots(new RaftNodeConfig.Snapshots(8192, 16_384, Long.MAX_VALUE, Duration.ofSeconds(2), 0));
    }
}
