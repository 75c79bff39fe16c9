package io.raftkv.jepsen.sim.internal;

import io.raftkv.raft.sim.Simulation;
import java.util.random.RandomGenerator;

/**
 * Restarts a machine when a new replica has just started there, but its stored catalog still calls that replica planned.
 * This state usually lasts only milliseconds, so faults at random times rarely hit it.
 */
final class OutdatedCatalogs {

    private static final long NONE = 0;

    private final Simulation simulation;
    private final KeyspaceServers servers;
    private final RandomGenerator random;
    private boolean isDue;
    private long victim = NONE;

    OutdatedCatalogs(Simulation simulation, KeyspaceServers servers) {
        this.simulation = simulation;
        this.servers = servers;
        this.random = simulation.random("outdated catalogs");
    }

    /** A fault may lead to new replicas. In half of the cases, the machine of the next one will restart. */
    void expectReplicas() {
        isDue = random.nextBoolean();
    }

    /** The faults are over. */
    void heal() {
        isDue = false;
        victim = NONE;
    }

    /** A machine has created a replica. */
    void created(long machine) {
        if (isDue) {
            isDue = false;
            victim = machine;
            servers.firstKeyspaceOf(machine).store().flush(); // a real store may do so at any time
        }
    }

    /** A machine has started a replica. */
    void started(long machine) {
        if (machine == victim) {
            simulation.schedule(0, () -> restart(machine));
        }
    }

    private void restart(long machine) {
        var cluster = servers.cluster();
        if (machine == victim
                && !servers.losses().isLost(machine)
                && cluster.isRunning(machine)
                && !cluster.isPaused(machine)
                && !cluster.isDiskToBlame(machine)) {
            servers.note("S" + machine + " restarts with an outdated catalog");
            cluster.kill(machine);
            cluster.restart(machine);
        }
        victim = NONE;
    }
}
