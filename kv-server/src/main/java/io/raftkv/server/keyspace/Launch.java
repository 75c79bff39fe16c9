package io.raftkv.server.keyspace;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.node.Environment;
import io.raftkv.raft.storage.Replica;
import io.raftkv.server.catalog.Keyspace;
import java.time.Duration;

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

    /** The first configuration: all initial members if this replica is one of them, and none if it joins later. */
    public Configuration configuration() {
        return keyspace.initialMembers().containsKey(replica.server())
                ? keyspace.firstConfiguration()
                : Configuration.NONE;
    }

    /**
     * The environment for the node. In it, the first leader of a new keyspace does not wait for an election timeout.
     */
    public Environment environment(Environment hosted) {
        return new NamedEnvironment(hosted, keyspace.name(), leadsFirst() ? AT_ONCE : Duration.ZERO);
    }

    boolean leadsFirst() {
        return keyspace.term() == 0 && keyspace.preferred() == replica.server();
    }
}
