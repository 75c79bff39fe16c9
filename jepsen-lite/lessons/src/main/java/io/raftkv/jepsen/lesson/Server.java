package io.raftkv.jepsen.lesson;

import io.raftkv.jepsen.workload.Store;
import io.raftkv.raft.sim.SimulatedClock;

/**
 * A server that clients can ask.
 *
 * @param name as the picture shows it
 * @param cluster to which it belongs
 * @param id within the cluster
 */
public record Server(String name, StoreCluster cluster, long id) {

    /** Its client interface, as long as it runs. */
    Store store() {
        return cluster.servers.store(id);
    }

    /** The clock of the machine. */
    public SimulatedClock clock() {
        return cluster.servers.cluster().clock(id);
    }
}
