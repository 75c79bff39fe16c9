package io.raftkv.raft.scenario.check;

import io.raftkv.raft.core.AppendEntries;
import io.raftkv.raft.node.InMemoryStateMachine;
import io.raftkv.raft.sim.Packet;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.Simulation;
import io.raftkv.raft.sim.Trace;
import java.io.DataInput;
import java.io.DataOutput;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.Supplier;

/** Runs in a program with a changed core. Gives the violation when a new leader of five reaches only one follower, or nothing. */
public final class SimulationInside implements Supplier<String> {

    @Override
    public String get() {
        var simulation = new Simulation(1);
        var cluster = new SimulatedCluster<>(
                simulation, 5, new Trace(0), (_, disk) -> new InMemoryStateMachine<>(disk, new Stateless()));
        cluster.network()
                .hold(packet -> packet instanceof Packet.OfMessage(AppendEntries request)
                        && request.to() != request.from() % 5 + 1);
        try {
            boolean hasCommitted = simulation.runUntil(
                    () -> cluster.leaders().stream()
                            .anyMatch(leader -> cluster.node(leader).status().commitIndex() > 0),
                    Duration.ofMinutes(1));
            return hasCommitted ? "" : "nothing was committed";
        } catch (AssertionError violation) {
            return violation.getMessage();
        }
    }

    private static final class Stateless implements InMemoryStateMachine.State<Integer> {
        @Override
        public Integer apply(ByteBuffer command) {
            return 0;
        }

        @Override
        public void save(DataOutput out) {}

        @Override
        public void load(DataInput in) {}
    }
}
