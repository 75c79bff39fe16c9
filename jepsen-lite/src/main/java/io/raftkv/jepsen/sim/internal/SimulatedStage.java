package io.raftkv.jepsen.sim.internal;

import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.run.internal.Extension;
import io.raftkv.jepsen.sim.Build;
import io.raftkv.raft.sim.Simulation;

/** The points at the end of a simulated run at which an {@link Extension} adds its checks. */
public sealed interface SimulatedStage extends Extension.Stage {
    /** The servers have recovered, and their stores must stay comparable. A finding replaces that of the recovery. */
    record Recovered(Simulation simulation, SimulatedServers servers) implements SimulatedStage {}

    /** The same after the stores have been compared. Nothing uses the servers afterwards. */
    record Compared(Simulation simulation, SimulatedServers servers) implements SimulatedStage {}

    /** For checks that start servers of their own. */
    record Judged(TestSpec spec, Build build) implements SimulatedStage {}
}
