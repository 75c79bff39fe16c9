package io.raftkv.raft.sim;

import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.host.HostConfig;
import io.raftkv.raft.host.RaftHost;
import io.raftkv.raft.node.Environment;
import io.raftkv.raft.node.InMemoryStateMachine;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.node.StateMachine;
import io.raftkv.raft.node.StepObserver;
import io.raftkv.raft.sim.internal.ObservedStateMachine;
import io.raftkv.raft.storage.Replica;
import io.raftkv.raft.storage.StorageOptions;
import io.raftkv.raft.transport.Transport;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One of the three servers of a {@link CrashScenario}, from a start on. Its state is a list of numbers. Its limits are so small
 * that a few commands fill a segment of the log or a file of the journal.
 */
final class ListServer {

    static final List<Long> IDS = List.of(1L, 2L, 3L);
    static final int RETAINED_ENTRIES = 20;

    /** The size at which the journal begins a checkpoint. */
    static final int JOURNAL_BYTES = 32 << 10;

    private static final long CLUSTER_ID = 0xC2;
    private static final long GROUP = 7;
    private static final StorageOptions STORAGE = new StorageOptions(8 << 10, 4 << 10);

    private final Numbers state = new Numbers();
    private final SimulatedEnvironment environment;
    private final StateMachine<Integer> stateMachine;
    private final RaftNode<Integer> node;
    private @Nullable RaftHost host;
    private boolean isNewReplica;

    /**
     * Starts a server with what a disk holds.
     *
     * @param isHosted whether it runs on a {@link RaftHost}, with a journal
     * @param onApply receives each command before it is applied
     */
    ListServer(
            long id,
            boolean isHosted,
            SimulatedDisk disk,
            Simulation simulation,
            SimulatedNetwork network,
            Consumer<LogEntry> onApply) {
        RandomGenerator random = simulation.random("S" + id + " at " + simulation.now());
        this.environment = new SimulatedEnvironment(
                simulation,
                random,
                disk,
                new SimulatedClock(simulation, random),
                network.transportOf(id),
                StepObserver.NONE,
                () -> {});
        Environment own = isHosted ? onHost(id) : environment;
        this.stateMachine = new InMemoryStateMachine<>(own.disk(), state);
        this.node = RaftNode.start(
                configOf(id), own, ObservedStateMachine.of(stateMachine, onApply), new CompositeMeterRegistry());
    }

    private Environment onHost(long id) {
        environment.transport().start(Transport.Receiver.NONE);
        var config = HostConfig.of(CLUSTER_ID, id).withJournal(new StorageOptions(JOURNAL_BYTES, 4 << 10));
        host = RaftHost.open(config, environment, environment.disk());
        var replica = new Replica(GROUP, id);
        isNewReplica = !host.has(replica);
        host.create(replica);
        return host.environmentOf(replica);
    }

    private static RaftNodeConfig configOf(long id) {
        var addresses = new TreeMap<Long, String>();
        IDS.forEach(server -> addresses.put(server, RaftHost.addressOf(server)));
        return RaftNodeConfig.of(
                        CLUSTER_ID,
                        RaftConfig.of(id, Configuration.of(addresses)).withRetainedEntries(RETAINED_ENTRIES))
                .withStorage(STORAGE)
                .withPersistEvery(new RaftNodeConfig.PersistEvery(16, 1 << 20))
                .withSnapshots(new RaftNodeConfig.Snapshots(256, 512, Long.MAX_VALUE, Duration.ofSeconds(2), 1 << 20));
    }

    /** Starts the only replica of another group on the host, which shares its journal. Empty without a host. */
    Optional<RaftNode<Integer>> startNeighbour(long id) {
        if (host == null) {
            return Optional.empty();
        }
        var replica = new Replica(GROUP + 1, id);
        host.create(replica);
        Environment own = host.environmentOf(replica);
        var raft = RaftConfig.of(id, Configuration.of(new TreeMap<>(Map.of(id, RaftHost.addressOf(id)))));
        return Optional.of(RaftNode.start(
                RaftNodeConfig.of(CLUSTER_ID, raft.withRetainedEntries(0))
                        .withStorage(STORAGE)
                        .withPersistEvery(new RaftNodeConfig.PersistEvery(3, 1 << 20)),
                own,
                new InMemoryStateMachine<>(own.disk(), new Numbers()),
                new CompositeMeterRegistry()));
    }

    /** Whether the host had no replica at the start, or has given it up as damaged. */
    boolean isNewReplica() {
        return isNewReplica;
    }

    RaftNode<Integer> node() {
        return node;
    }

    StateMachine<Integer> stateMachine() {
        return stateMachine;
    }

    List<Long> numbers() {
        return List.copyOf(state.numbers);
    }

    void kill() {
        environment.kill();
    }

    private static final class Numbers implements InMemoryStateMachine.State<Integer> {
        private final List<Long> numbers = new ArrayList<>();

        @Override
        public Integer apply(ByteBuffer command) {
            numbers.add(command.getLong());
            return numbers.size();
        }

        @Override
        public void save(DataOutput out) throws IOException {
            out.writeInt(numbers.size());
            for (long number : numbers) {
                out.writeLong(number);
            }
        }

        @Override
        public void load(DataInput in) throws IOException {
            numbers.clear();
            for (int left = in.readInt(); left > 0; left--) {
                numbers.add(in.readLong());
            }
        }
    }
}
