package io.raftkv.jepsen.junit;

import io.raftkv.jepsen.sim.Build;
import io.raftkv.jepsen.sim.internal.SimulatedRun;
import io.raftkv.jepsen.workload.Workload;
import io.raftkv.jepsen.workload.Workloads;

/** Clients of this project's key-value servers. */
public final class TestClients {

    private final SimulatedTest test;
    private final ClusterTest settings;

    TestClients(SimulatedTest test, ClusterTest settings) {
        this.test = test;
        this.settings = settings;
    }

    /**
     * Starts clients that work whenever time passes, until the test method returns. Only once in a test.
     *
     * @param workload a name of {@link Workloads}, such as {@code register}
     */
    public void run(String workload) {
        run(Workloads.create(workload), Build.CORRECT);
    }

    /** Starts clients with your own workload and another build of the servers. */
    public void run(Workload workload, Build build) {
        test.start(SimulatedRun.ofKeyValueServers(test.seed(), settings.nodes(), build, workload, test.trace()));
    }
}
