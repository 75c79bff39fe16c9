package io.raftkv.jepsen.sim;

import io.raftkv.common.Internal;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.run.TestResult.Finding;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.raft.sim.Simulation;
import java.util.List;
import java.util.Optional;

/** Scripted checks at the end of a simulated run of key-value servers. */
@Internal
public interface ScenarioTests {

    /** Gets servers that have recovered, and leaves their stores comparable. Returns the first wrong answer. */
    Optional<Verdict> afterRecovery(Simulation simulation, SimulatedServers servers);

    /** The same after the stores have been compared. Nothing uses the servers afterwards. */
    Optional<Verdict> afterComparison(Simulation simulation, SimulatedServers servers);

    /** Runs the checks of a test that start servers of their own. */
    List<Finding> standalone(TestSpec spec, Build build);
}
