package io.raftkv.server.replica;

import io.grpc.BindableService;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.server.api.ClusterService;
import io.raftkv.server.api.ReplicasService;
import io.raftkv.server.api.admission.OpenCalls;
import io.raftkv.server.api.admission.RateLimit;
import io.raftkv.server.watch.WatchMemory;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Where a replica of the first keyspace differs from the hundreds of others that its machine may host. The defaults are for the first. */
public interface Hosting {
    /** For the first keyspace, which shares nothing. */
    Hosting FIRST = new Hosting() {};

    /** The replica that knows the machines, and the users who may back up the cluster. */
    default Replica firstReplica(Replica own) {
        return own;
    }

    /** How often the quota is checked while there are no writes; null for never. */
    default @Nullable Duration idleCheckInterval() {
        return Duration.ofSeconds(1);
    }

    /** Whose calls are meant in a message about too many of them. */
    default String callers(String keyspace) {
        return "clients";
    }

    /** Limits the calls of all hosted keyspaces together; null for no such limit. */
    default @Nullable OpenCalls calls() {
        return null;
    }

    /** Limits the memory of their watches together. */
    default WatchMemory watches() {
        return WatchMemory.unlimited();
    }

    /** Creates the limit on requests per second; null if there is none. */
    default @Nullable RateLimit newRateLimit(String keyspace, ReplicaResources resources) {
        return null;
    }

    default BindableService newClusterService(String keyspace, Replica replica) {
        return new ClusterService(replica.members(), replica.memberChanges(), replica.store());
    }

    /** Registers the few meters that have the name of the keyspace as a label. */
    default void addMeters(Consumer<MeterRegistry> register) {}

    /** What the replicas of the other keyspaces share on their machine. */
    record Shared(Replica first, OpenCalls calls, WatchMemory watches, MeterRegistry registry) implements Hosting {
        @Override
        public Replica firstReplica(Replica own) {
            return first;
        }

        @Override
        public @Nullable Duration idleCheckInterval() {
            return null;
        }

        @Override
        public String callers(String keyspace) {
            return "the keyspace " + keyspace;
        }

        @Override
        public RateLimit newRateLimit(String keyspace, ReplicaResources resources) {
            return resources.lifecycle().add(new RateLimit(resources.scheduler(), registry, keyspace));
        }

        @Override
        public BindableService newClusterService(String keyspace, Replica replica) {
            return new ReplicasService(keyspace, replica.members(), first.members(), replica.store());
        }

        @Override
        public void addMeters(Consumer<MeterRegistry> register) {
            register.accept(registry);
        }
    }
}
