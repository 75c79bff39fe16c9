package io.raftkv.raft.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.raftkv.interleaving.ManualScheduler;
import io.raftkv.interleaving.Stubs;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.sim.SimulatedDisk;
import io.raftkv.raft.snapshot.SnapshotPart;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.StorageOptions;
import io.raftkv.raft.transport.SharedTransport;
import io.raftkv.raft.transport.Transport;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.random.RandomGenerator;

/** Real nodes on simulated disks, whose messages arrive at once. The result of a command is its position among all commands. */
final class Nodes extends ManualScheduler {

    private static final StorageOptions SMALL_FILES = new StorageOptions(1 << 16, 512, 0);

    /** So small that the consensus loop must wait for the applier, and read entries back from the disk. */
    private static final long CACHE_BYTES = 1;

    private final Map<Long, Transport.Receiver> receivers = new HashMap<>();

    RaftNode<Long> start(long id, Configuration members, Environment environment) {
        var raft = RaftConfig.of(id, members)
                .withRetainedEntries(0)
                .withWindows(new RaftConfig.Windows(1 << 20, 8, 1 << 20, 1 << 20, CACHE_BYTES));
        return RaftNode.start(
                RaftNodeConfig.of(1, raft).withStorage(SMALL_FILES).withRequests(16, Duration.ofMinutes(1)),
                environment,
                new InMemoryStateMachine<>(environment.disk(), new Count()),
                new CompositeMeterRegistry());
    }

    /** The leader of a cluster of one. */
    RaftNode<Long> leader(Environment environment) {
        var node = start(1, Configuration.of(1L), environment);
        runDue();
        advance(Duration.ofSeconds(2));
        assertThat(node.status().leader())
                .as("the leader after an election timeout")
                .isOne();
        return node;
    }

    RaftNode<Long> leader() {
        return leader(machine(1));
    }

    Environment machine(long id) {
        var disk = new SimulatedDisk("disk", random());
        var transport = Stubs.proxy(SharedTransport.class, (self, method, arguments) -> {
            if (method.isDefault()) {
                return InvocationHandler.invokeDefault(self, method, arguments);
            }
            switch (arguments == null ? self : arguments[0]) {
                case Transport.Receiver receiver -> receivers.put(id, receiver);
                case Message message -> receivers.get(message.to()).receive(message);
                case SnapshotPart part -> receivers.get(part.to()).receive(part);
                default -> {}
            }
            return null;
        });
        return new Machine(this, random(), disk, transport);
    }

    private record Machine(Scheduler scheduler, RandomGenerator random, Disk disk, Transport transport)
            implements Environment {
        @Override
        public long nanoTime() {
            return scheduler.nanoTime();
        }

        @Override
        public Loop newLoop(String name, LoopBody body) {
            return scheduler.newLoop(name, body);
        }
    }

    /** Fails at an empty command. */
    private static final class Count implements InMemoryStateMachine.State<Long> {
        private long commands;

        @Override
        public Long apply(ByteBuffer command) {
            command.get();
            return ++commands;
        }

        @Override
        public void save(DataOutput out) throws IOException {
            out.writeLong(commands);
        }

        @Override
        public void load(DataInput in) throws IOException {
            commands = in.readLong();
        }
    }
}
