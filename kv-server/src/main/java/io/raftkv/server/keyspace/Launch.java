package io.raftkv.server.keyspace;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.host.RaftHost;
import io.raftkv.raft.node.Environment;
import io.raftkv.raft.node.Host;
import io.raftkv.raft.node.Loop;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.node.StepObserver;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.Replica;
import io.raftkv.raft.transport.Transport;
import io.raftkv.server.catalog.Keyspace;
import java.time.Duration;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * How to start a replica.
 *
 * <pre>{@code
 * var raft = RaftConfig.of(launch.replica().server(), launch.configuration());
 * var environment = launch.environment(host.environmentOf(launch.replica()));
 * }</pre>
 *
 * @param keyspace as the catalog lists it now; its quota may change later
 * @param replica the replica to start
 */
public record Launch(Keyspace keyspace, Replica replica) {

    /** Longer than any election timeout. */
    private static final Duration AT_ONCE = Duration.ofHours(1);

    /** The first configuration: the founders for a founder, and none for a replica that joins later. */
    public Configuration configuration() {
        if (!keyspace.founders().containsKey(replica.server())) {
            return Configuration.NONE;
        }
        var addresses = new TreeMap<Long, String>();
        keyspace.founders().forEach((server, machine) -> addresses.put(server, RaftHost.addressOf(machine)));
        return Configuration.of(addresses);
    }

    /**
     * The environment for the node. In it, the first leader of a new keyspace does not wait for an election timeout.
     */
    public Environment environment(Environment hosted) {
        return new WithHeadStart(hosted, leadsFirst() ? AT_ONCE : Duration.ZERO);
    }

    boolean leadsFirst() {
        return keyspace.term() == 0 && keyspace.preferred() == replica.server();
    }

    private record WithHeadStart(Environment hosted, Duration headStart) implements Environment {
        @Override
        public long nanoTime() {
            return hosted.nanoTime();
        }

        @Override
        public RandomGenerator random() {
            return hosted.random();
        }

        @Override
        public Disk disk() {
            return hosted.disk();
        }

        @Override
        public Transport transport() {
            return hosted.transport();
        }

        @Override
        public StepObserver observer() {
            return hosted.observer();
        }

        @Override
        public @Nullable Host host() {
            return hosted.host();
        }

        @Override
        public Loop newLoop(String name, LoopBody body) {
            return hosted.newLoop(name, body);
        }
    }
}
