package io.raftkv.jepsen.sim.internal;

import io.raftkv.jepsen.nemesis.Moment;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.Simulation;
import java.util.function.BooleanSupplier;

/** Waits for the moment of a fault. */
final class MomentWatch {

    private static final long PAUSE_NANOS = 1_000_000;

    private final Simulation simulation;
    private final Runnable action;
    private boolean isOver;

    /** Begins to wait. {@code action} runs once, at the moment or after {@link Moment#LONGEST_WAIT}. */
    static void await(Simulation simulation, SimulatedCluster<?> cluster, Moment moment, Runnable action) {
        var watch = new MomentWatch(simulation, action);
        long snapshotParts = cluster.network().deliveredSnapshotParts();
        switch (moment) {
            case AT_ONCE -> watch.injection();
            case ELECTION -> cluster.atNextElection(watch::injection);
            case SNAPSHOT -> watch.lookFor(() -> cluster.network().deliveredSnapshotParts() > snapshotParts);
            case MEMBERSHIP_CHANGE -> watch.lookFor(() -> isAnyJoint(cluster));
        }
        simulation.schedule(Moment.LONGEST_WAIT.toNanos(), watch::injection);
    }

    private MomentWatch(Simulation simulation, Runnable action) {
        this.simulation = simulation;
        this.action = action;
    }

    private static boolean isAnyJoint(SimulatedCluster<?> cluster) {
        return cluster.ids().stream()
                .anyMatch(id -> cluster.isRunning(id)
                        && cluster.node(id).raft().configuration().isJoint());
    }

    private void lookFor(BooleanSupplier hasCome) {
        if (isOver || hasCome.getAsBoolean()) {
            injection();
        } else {
            simulation.schedule(PAUSE_NANOS, () -> lookFor(hasCome));
        }
    }

    private void injection() {
        if (!isOver) {
            isOver = true;
            action.run();
        }
    }
}
