package io.raftkv.benchmarks.micro;

import io.raftkv.benchmarks.Count;
import io.raftkv.raft.node.InMemoryStateMachine;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.Simulation;
import io.raftkv.raft.sim.Trace;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.AuxCounters;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * The speed of entire simulated servers on one core: loops, storage, network, and checks of the five guarantees after
 * each event. Eight clients each propose a command after the response to the previous one. The relevant results are
 * events and commands per second. One operation is ten seconds of virtual time of a new cluster, including its first
 * election.
 */
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@Warmup(iterations = 3, time = 5)
@Measurement(iterations = 5, time = 5)
public class SimulatedEventsBenchmark extends Microbenchmark {

    private static final Duration VIRTUAL_TIME = Duration.ofSeconds(10);
    private static final int CLIENTS = 8;
    private static final int COMMAND_BYTES = 100;

    /** The number of servers in the cluster. */
    @Param({"3", "5"})
    private int servers;

    private long seed;

    /** Counters that JMH prints per second of real time. */
    @State(Scope.Thread)
    @AuxCounters(AuxCounters.Type.OPERATIONS)
    public static class Happened {

        /** The processed events of the simulator: messages, completed writes, timers, responses. */
        public long events;

        /** Commands that were committed, applied and answered. */
        public long commands;

        /** Resets the counters before each iteration. */
        @Setup(Level.Iteration)
        public void reset() {
            events = 0;
            commands = 0;
        }
    }

    /** Runs an entire cluster, beginning with its first election. */
    @Benchmark
    public long tenSecondsOfABusyCluster(Happened happened) {
        var simulation = new Simulation(++seed);
        var cluster = new SimulatedCluster<>(
                simulation, servers, new Trace(60), (server, disk) -> new InMemoryStateMachine<>(disk, new Count()));
        for (int client = 0; client < CLIENTS; client++) {
            propose(cluster, 1 + client % servers, happened);
        }
        simulation.runFor(VIRTUAL_TIME);
        happened.events += simulation.executedEvents();
        return simulation.executedEvents();
    }

    private static void propose(SimulatedCluster<Long> cluster, long server, Happened happened) {
        var _ = cluster.node(server).propose(ByteBuffer.allocate(COMMAND_BYTES)).thenRun(() -> {
            happened.commands++;
            propose(cluster, server, happened);
        });
    }
}
