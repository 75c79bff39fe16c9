package io.raftkv.jepsen.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.jepsen.run.Operations;
import io.raftkv.jepsen.sim.internal.SimulatedRun;
import io.raftkv.jepsen.workload.Attempt;
import io.raftkv.jepsen.workload.Workloads;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.Link;
import io.raftkv.raft.sim.LinkConditions;
import io.raftkv.raft.sim.PartitionKind;
import io.raftkv.raft.sim.Target;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The end of a fault leaves those of other nemeses in force, under the usual conditions too. */
class OverlappingFaultsTest {

    private static final Target FIRST = new Target.Server(1);
    private static final Link LINK = new Link(1, 2);
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final SimulatedRun<Attempt> run =
            SimulatedRun.ofKeyValueServers(1, 3, Build.CORRECT, Workloads.create("register"));

    @Test
    void theEndOfASlowLinkLeavesAPartitionInForce() {
        start("partition-half", new Fault.Partition(PartitionKind.PARTITION_HALF, List.of(FIRST)));
        start("slow-link", new Fault.Links(LinkConditions.GOOD.withDelays(Duration.ZERO, Duration.ofMillis(50))));

        end("slow-link", new Fault.HealNetwork());
        assertThat(isGood(LINK)).isFalse();
        assertThat(isGood(new Link(2, 3))).isTrue();

        end("partition-half", new Fault.HealNetwork());
        assertThat(isGood(LINK)).isTrue();
    }

    @Test
    void theEndOfAPartitionLeavesASlowLinkInForce() {
        start(
                "slow-link",
                new Fault.OneLink(LINK, LinkConditions.GOOD.withDelays(Duration.ZERO, Duration.ofMillis(50))));
        start("partition-half", new Fault.Partition(PartitionKind.PARTITION_HALF, List.of(FIRST)));

        end("partition-half", new Fault.HealNetwork());

        assertThat(isGood(LINK)).isFalse();
        assertThat(isGood(new Link(1, 3))).isTrue();
    }

    @Test
    void theEndOfAJumpLeavesAClockFrozen() {
        start("clock-freeze", new Fault.ClockFreeze(FIRST));
        start("clock-jump", new Fault.ClockJump(Target.Group.ALL, Duration.ofMillis(1)));

        end("clock-jump", new Fault.HealClock(Target.Group.ALL));
        assertThat(advanceOfFirstClock()).isZero();

        end("clock-freeze", new Fault.HealClock(Target.Group.ALL));
        assertThat(advanceOfFirstClock()).isEqualTo(SECOND.toNanos());
    }

    @Test
    void theEndOfOneFaultOfClientsLeavesAnotherInForce() {
        start("client-partition", new Fault.ClientLinks(0, Fault.ClientLinks.Way.REQUESTS, Duration.ZERO, 100));
        start("client-slow-link", new Fault.ClientLinks(0, Fault.ClientLinks.Way.BOTH, Duration.ofMillis(1), 0));
        end("client-slow-link", new Fault.HealClients());

        run.startClients(2, 10, Operations.ALL);
        run.pass(Duration.ofSeconds(5));

        assertThat(run.history().operations()).isNotEmpty().noneMatch(operation -> operation.outcome() == EventType.OK);
    }

    private long advanceOfFirstClock() {
        long before = run.cluster().clock(1).nanoTime();
        run.pass(SECOND);
        return run.cluster().clock(1).nanoTime() - before;
    }

    private boolean isGood(Link link) {
        return run.cluster().network().isGood(link);
    }

    private void start(String nemesis, Fault fault) {
        carryOut(nemesis, Step.Phase.START, fault);
    }

    private void end(String nemesis, Fault fault) {
        carryOut(nemesis, Step.Phase.END, fault);
    }

    private void carryOut(String nemesis, Step.Phase phase, Fault fault) {
        run.schedule(new Schedule(List.of(new Step(Duration.ofNanos(run.now()), nemesis, phase, fault))));
        run.pass(SECOND);
    }
}
