package io.raftkv.jepsen.sim.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.sim.Build;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.FaultInjector;
import io.raftkv.raft.sim.Simulation;
import io.raftkv.raft.sim.Target;
import java.util.List;
import org.junit.jupiter.api.Test;

class SimulationProbeTest {

    private final Simulation simulation = new Simulation(1);
    private final SimulatedServers servers =
            new SimulatedServers(simulation, 3, Build.CORRECT, SimulatedRun.usualTrace());
    private final FaultInjector injector = new FaultInjector(simulation, servers.cluster());

    @Test
    void checkOfTheServiceWaitsForTheEndOfAnElection() {
        assertThat(recoveryWith(() -> {
                    injector.inject(new Fault.Kill(Target.Group.LEADERS));
                    injector.healAll();
                    assertThat(servers.cluster().leaders()).isEmpty();
                }))
                .isInstanceOf(Verdict.Valid.class);
    }

    @Test
    void electionThatNeverEndsIsAViolation() {
        Verdict verdict = recoveryWith(() -> injector.inject(new Fault.Pause(Target.Group.ALL)));

        assertThat(verdict.explanation()).startsWith("S1 did not serve within 30 s, with every server running");
    }

    private Verdict recoveryWith(Runnable afterFinalReads) {
        var clients = new SimulationProbe.Clients() {
            @Override
            public History history() {
                return new History(List.of());
            }

            @Override
            public boolean areIdle() {
                return true;
            }

            @Override
            public String readFinally(List<Long> members) {
                afterFinalReads.run();
                return "";
            }
        };
        return new SimulationProbe(simulation, servers, injector, clients).check();
    }
}
