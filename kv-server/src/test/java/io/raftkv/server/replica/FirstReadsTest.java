package io.raftkv.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.Simulation;
import io.raftkv.raft.sim.Trace;
import io.raftkv.server.state.KvResult;
import io.raftkv.server.state.KvStateMachine;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.store.memory.MemoryStore;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FirstReadsTest {
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

    /** How long etcdctl waits for an answer. */
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(5);

    private final Simulation simulation = new Simulation(1);
    private final SimulatedCluster<KvResult> cluster = new SimulatedCluster<>(
            simulation,
            3,
            new Trace(0),
            (server, disk) -> new KvStateMachine(new MvccStore(new MemoryStore()), simulation.random("snapshots")));

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void founderThatIsLeftAloneIsReadableBeforeEtcdctlGivesUp(long survivor) {
        simulation.runFor(Duration.ofSeconds(5));
        cluster.network().unplug(survivor);

        var readable = FirstReads.atFirstStart(cluster.node(survivor), ELECTION_TIMEOUT, this::after);

        assertThat(simulation.runUntil(readable::isDone, COMMAND_TIMEOUT)).isTrue();
        assertThat(readable).isCompleted();
    }

    @Test
    void lateFounderWaitsForALeaderAndItsEntries() {
        cluster.network().unplug(3);
        simulation.runFor(Duration.ofSeconds(5));
        long committed = cluster.node(1).status().commitIndex();
        assertThat(committed).isGreaterThan(cluster.node(3).status().appliedIndex());

        var applied = FirstReads.atFirstStart(cluster.node(3), ELECTION_TIMEOUT, this::after)
                .thenApply(readable -> cluster.node(3).status().appliedIndex());
        simulation.runFor(ELECTION_TIMEOUT.multipliedBy(2));
        cluster.network().plugIn(3);
        simulation.runFor(COMMAND_TIMEOUT);

        assertThat(applied).isCompletedWithValue(committed);
    }

    @Test
    void founderWithALeaderWaitsForItsAnswer() {
        simulation.runFor(Duration.ofSeconds(5));
        Function<Duration, CompletableFuture<Void>> hasPassed = time -> CompletableFuture.completedFuture(null);

        var readable = FirstReads.atFirstStart(cluster.node(1), ELECTION_TIMEOUT, hasPassed);

        assertThat(readable).isNotDone();
        assertThat(simulation.runUntil(readable::isDone, ELECTION_TIMEOUT)).isTrue();
    }

    @Test
    void usualWaitOutlastsEtcdctlButEnds() {
        cluster.network().unplug(1);

        var readable = FirstReads.afterCatchingUp(cluster.node(1));

        assertThat(simulation.runUntil(readable::isDone, COMMAND_TIMEOUT)).isFalse();
        assertThat(simulation.runUntil(readable::isDone, COMMAND_TIMEOUT)).isTrue();
        assertThat(readable).isCompleted();
    }

    private CompletableFuture<Void> after(Duration time) {
        var passed = new CompletableFuture<Void>();
        simulation.schedule(time.toNanos(), () -> passed.complete(null));
        return passed;
    }
}
