package io.raftkv.server.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An upgrade as operators do it: each server in turn is stopped with SIGTERM and restarted while clients write. */
@Tag("slow")
class RollingRestartIT {

    private static final int WRITERS = 4;
    private static final int WRITES_BETWEEN = 50;

    /** How many watches and as many leases there are; {@code -Draftkv.restart.watches=1000} for more. */
    private static final int WATCHES = Integer.getInteger("raftkv.restart.watches", 30);

    @RegisterExtension
    final ServerProcesses processes = new ServerProcesses();

    @Test
    @Timeout(600)
    void restartOfEachServerCostsNoWriteEventLeaseOrLock() {
        try (var cluster = TestCluster.start(processes, TestMember.PATIENT_FOLLOWERS);
                var dependents = Dependents.start(WATCHES, cluster.endpoints());
                var writers = SteadyWriters.start(WRITERS, cluster.endpoints(), SteadyWriters.IMPATIENT)) {
            for (var member : cluster.members()) {
                var phase = writers.begin("restart " + member.name());
                awaitWrites(phase);
                cluster.awaitLeader();
                dependents.writeRound();
                assertThat(cluster.stop(member)).isZero();
                dependents.writeRound();
                cluster.start(member);
                cluster.awaitCaughtUp();
                awaitWrites(phase);
                System.out.println("restart " + member.name() + ": " + phase);
                assertThat(phase.failures()).as(phase.toString()).isZero();
            }
            writers.stop();
            dependents.check();
        }
    }

    private static void awaitWrites(SteadyWriters.Phase phase) {
        long target = phase.writes() + WRITES_BETWEEN;
        await(target + " writes").atMost(ServerProcess.TIMEOUT).until(() -> phase.writes() >= target);
    }
}
