package io.raftkv.jepsen.sim.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.sim.Build;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.FaultInjector;
import io.raftkv.raft.sim.Simulation;
import io.raftkv.raft.sim.Target;
import org.junit.jupiter.api.Test;

class RecoveryTest {

    private final Simulation simulation = new Simulation(1);
    private final SimulatedServers servers =
            new SimulatedServers(simulation, 3, Build.CORRECT, SimulatedRun.usualTrace());
    private final FaultInjector injector = new FaultInjector(simulation, servers.cluster());
    private final Recovery recovery = new Recovery(simulation, servers, injector);

    @Test
    void checkOfTheServiceWaitsForTheEndOfAnElection() {
        assertThat(recovery.await(recovery::membersAgree)).isTrue();
        injector.inject(new Fault.Kill(Target.Group.LEADERS));
        injector.healAll();
        assertThat(servers.cluster().leaders()).isEmpty();

        assertThat(recovery.service()).isNull();
    }

    @Test
    void electionThatNeverEndsIsAViolation() {
        injector.inject(new Fault.Pause(Target.Group.ALL));

        assertThat(recovery.service().explanation()).startsWith("there was no leader for 30 s");
    }
}
