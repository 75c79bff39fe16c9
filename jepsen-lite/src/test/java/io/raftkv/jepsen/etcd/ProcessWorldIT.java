package io.raftkv.jepsen.etcd;

import static io.raftkv.jepsen.etcd.GoodRun.RUN;
import static io.raftkv.jepsen.etcd.GoodRun.assertGood;
import static io.raftkv.jepsen.etcd.GoodRun.assertNothingIsLeft;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.jepsen.process.HarnessException;
import io.raftkv.jepsen.process.ProcessOptions;
import io.raftkv.jepsen.process.ProcessWorld;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.Target;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Servers as processes keep their promises under all faults. Each run takes about ten seconds of real time. */
@Tag("slow")
class ProcessWorldIT {

    @Test
    void registersStayLinearizableWhileServersHearDifferentMajoritiesAndClocksDriftAndProcessesDie() {
        assertGood("register", "majorities-ring+clock-drift+kill", """
                2000ms majorities-ring start majorities-ring S1 S2 S3
                2500ms clock-drift start clock-drift S3 -150000ppm
                4500ms majorities-ring end heal-network
                5000ms kill start kill S2
                7000ms kill end restart all
                8000ms clock-drift end heal-clock all
                """, ProcessOptions.USUAL);
    }

    @Test
    void badClientsChangeNoKeyAndNoRevision() {
        assertGood("store", "slow-clients+suspended-clients+greedy-clients", """
                500ms slow-clients start slow-clients S1 on
                500ms suspended-clients start suspended-clients S2 on
                500ms greedy-clients start greedy-clients S3 on
                """, ProcessOptions.USUAL);
    }

    @Test
    void requestsThatSucceedOnlyAfterTheFaultsAreNotGood() {
        var spec =
                TestSpec.of("register", "kill", 1).time(Duration.ofSeconds(3)).clients(1, 3);

        var result = ProcessWorld.run(
                spec, Schedule.parse("0ms kill start kill all"), ProcessOptions.USUAL, System.out::println);

        assertThat(result.findings())
                .filteredOn(finding -> finding.check().equals("test"))
                .singleElement()
                .matches(finding -> finding.verdict() instanceof Verdict.Unknown
                        && finding.verdict().explanation().contains("only after the faults"));
    }

    @Test
    void elementsSurviveChangesOfMembers() {
        var replacement = MembershipChange.of(
                new MembershipChange.Step.Join(4, SimulatedCluster.addressOf(4)), new MembershipChange.Step.Remove(1));
        var step = new Step(Duration.ofSeconds(2), "membership", Step.Phase.START, new Fault.Members(replacement));
        var spec = TestSpec.of("set", "membership", 1).time(RUN);
        assertGood(spec, new Schedule(List.of(step)), ProcessOptions.USUAL);
    }

    /**
     * The new server is first killed before it knows its member id. Then all servers that could tell it are killed, so
     * it ends by itself.
     */
    @Test
    void aServerThatCouldNotJoinJoinsWhenItIsStartedAgain() {
        var join = MembershipChange.of(new MembershipChange.Step.Join(4, SimulatedCluster.addressOf(4)));
        var schedule = new Schedule(List.of(
                new Step(Duration.ofSeconds(2), "membership", Step.Phase.START, new Fault.Members(join)),
                new Step(Duration.ofMillis(2_001), "kill", Step.Phase.START, new Fault.Kill(new Target.Server(4))),
                new Step(Duration.ofSeconds(4), "kill", Step.Phase.END, new Fault.Restart(Target.Group.ALL)),
                new Step(Duration.ofMillis(4_001), "kill", Step.Phase.START, new Fault.Kill(new Target.Server(1))),
                new Step(Duration.ofMillis(4_002), "kill", Step.Phase.START, new Fault.Kill(new Target.Server(2))),
                new Step(Duration.ofMillis(4_003), "kill", Step.Phase.START, new Fault.Kill(new Target.Server(3))),
                new Step(RUN, "kill", Step.Phase.END, new Fault.Restart(Target.Group.ALL))));
        var spec = TestSpec.of("set", "membership+kill", 1).time(RUN);
        assertGood(spec, schedule, ProcessOptions.USUAL);
    }

    @Test
    void faultsThatProcessesCannotHaveAreRefusedWithTheReason() {
        assertRefused("reorder", "TCP");
        assertRefused("disk-error", "--world sim");
        assertRefused("disk-torn-write", "--world sim");
        var promotion = new Fault.Members(MembershipChange.of(new MembershipChange.Step.Promote(2)));
        assertRefused(
                TestSpec.of("register", "membership", 1),
                new Schedule(List.of(new Step(Duration.ofSeconds(1), "membership", Step.Phase.START, promotion))),
                "only adding and removing members");
        assertNothingIsLeft();
    }

    private static void assertRefused(String nemesis, String reason) {
        var spec = TestSpec.of("register", nemesis, 1);
        assertRefused(spec, spec.schedule(), reason);
    }

    private static void assertRefused(TestSpec spec, Schedule schedule, String reason) {
        assertThatThrownBy(() -> ProcessWorld.run(spec, schedule, ProcessOptions.USUAL, System.out::println))
                .isInstanceOf(HarnessException.class)
                .hasMessageContaining(spec.nemesis() + " cannot be done here")
                .hasMessageContaining(reason);
    }
}
