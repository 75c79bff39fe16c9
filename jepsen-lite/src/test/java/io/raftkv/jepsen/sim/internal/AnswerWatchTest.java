package io.raftkv.jepsen.sim.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.sim.Build;
import io.raftkv.jepsen.workload.Attempt;
import io.raftkv.jepsen.workload.Command;
import io.raftkv.jepsen.workload.Invocation;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.sim.Simulation;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An operation from before a stable period waits through all of it, and ends in the next term. */
class AnswerWatchTest {

    private static final Duration LONG = Duration.ofSeconds(10);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void writeIsExcusedWhateverItsName(boolean succeeds) {
        assertThat(verdict(new Attempt("Put", null, null, store -> null), succeeds))
                .isInstanceOf(Verdict.Valid.class);
        assertThat(verdict(Command.of("read", null, ByteBuffer.allocate(1)), succeeds))
                .isInstanceOf(Verdict.Valid.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void readIsLate(boolean succeeds) {
        assertThat(verdict(new Attempt("Range", null, null, store -> null), succeeds))
                .isInstanceOf(Verdict.Invalid.class);
        assertThat(verdict(Command.query("get", null, ByteBuffer.allocate(1)), succeeds))
                .isInstanceOf(Verdict.Invalid.class);
    }

    private static Verdict verdict(Invocation operation, boolean succeeds) {
        var simulation = new Simulation(1);
        var servers = new SimulatedServers(simulation, 3, Build.CORRECT, SimulatedRun.usualTrace());
        servers.heal();
        var cluster = servers.cluster();
        var watch = new AnswerWatch(simulation, cluster, new AcknowledgedWrites());
        var answer = new CompletableFuture<Void>();
        watch.start();
        watch.follow(cluster.node(1), 0, operation, 0, answer);
        simulation.runFor(LONG);

        long term = cluster.node(1).term();
        long leader = cluster.leaders().getFirst();
        var _ = cluster.node(leader).transferLeadership(leader % 3 + 1);
        simulation.runUntil(() -> cluster.node(1).term() > term, LONG);
        if (succeeds) {
            answer.complete(null);
        } else {
            answer.completeExceptionally(new RaftException.OutcomeUnknown("the leader has changed"));
        }
        return watch.verdict(
                new History(List.of(new Event(0, 0, EventType.INVOKE, operation.function(), null, null, null))));
    }
}
