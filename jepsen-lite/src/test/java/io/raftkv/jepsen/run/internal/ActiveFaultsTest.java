package io.raftkv.jepsen.run.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.raft.sim.Cluster;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.Link;
import io.raftkv.raft.sim.LinkConditions;
import io.raftkv.raft.sim.PartitionKind;
import io.raftkv.raft.sim.Target;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ActiveFaultsTest {

    private static final Target S1 = new Target.Server(1);
    private static final Target S2 = new Target.Server(2);
    private static final Target S3 = new Target.Server(3);
    private static final Target ALL = Target.Group.ALL;
    private static final Link LINK = new Link(1, 2);
    private static final Fault LOSS = new Fault.Links(LinkConditions.GOOD.withLoss(30));
    private static final Fault DUPLICATES = new Fault.Links(LinkConditions.GOOD.withDuplicates(40));
    private static final Fault CUT = new Fault.Partition(PartitionKind.PARTITION_ONE, List.of(S1));
    private static final Fault HEAL = new Fault.HealNetwork();

    private long leader = 1;
    private long now;
    private final ActiveFaults faults = new ActiveFaults(
            new Cluster() {
                @Override
                public List<Long> ids() {
                    return List.of(1L, 2L, 3L);
                }

                @Override
                public List<Long> leaders() {
                    return List.of(leader);
                }
            },
            () -> now);

    @Test
    void conditionsOfSeveralFaultsAddUp() {
        start("lossy-link", LOSS);
        start("duplicate", DUPLICATES);

        assertThat(faults.worstConditions(LINK))
                .isEqualTo(LinkConditions.GOOD.withLoss(30).withDuplicates(40));
    }

    @Test
    void aSingleFaultKeepsItsShortestDelayAndReplacesEarlierOnesOfItsNemesis() {
        var slow = LinkConditions.GOOD.withDelays(Duration.ofMillis(100), Duration.ofMillis(200));
        start("links", LOSS);
        start("links", new Fault.Links(slow));

        assertThat(faults.worstConditions(LINK)).isEqualTo(slow);
    }

    @Test
    void healingOneFaultLeavesTheOthersInForce() {
        start("lossy-link", LOSS);
        start("partition-one", CUT);

        end("lossy-link", HEAL);
        assertThat(faults.cutLinks()).contains(LINK);
        assertThat(faults.conditions(LINK)).isEmpty();

        end("partition-one", HEAL);
        assertThat(faults.cutLinks()).isEmpty();
    }

    @Test
    void aRepairThatIsTheStartOfAStepHealsTheFaultsOfAllNemeses() {
        start("lossy-link", LOSS);
        start("partition-one", CUT);

        start("operator", HEAL);

        assertThat(faults.cutLinks()).isEmpty();
        assertThat(faults.conditions(LINK)).isEmpty();
    }

    @Test
    void aPartitionKeepsItsLinksWhenAnotherServerLeads() {
        start("primaries", new Fault.Partition(PartitionKind.PRIMARIES, List.of(Target.Group.LEADERS)));
        start("lossy-link", LOSS);
        leader = 3;

        end("lossy-link", HEAL);

        assertThat(faults.cutLinks()).contains(LINK).doesNotContain(new Link(3, 2));
    }

    @Test
    void flappingLinksAreCutInEveryOtherPeriod() {
        start("flapping", new Fault.Flapping(Duration.ofNanos(10), PartitionKind.PARTITION_ONE, List.of(S1)));

        now = 10;
        assertThat(faults.cutLinks()).isEmpty();
        now = 20;
        assertThat(faults.cutLinks()).contains(LINK);
    }

    @Test
    void aRepairSparesServersThatOnlyOthersHaveHit() {
        start("clock-jump", new Fault.ClockJump(S1, Duration.ofSeconds(-5)));
        start("clock-freeze", new Fault.ClockFreeze(S2));

        assertThat(end("clock-freeze", new Fault.HealClock(ALL)))
                .containsExactly(new Fault.HealClock(S2), new Fault.HealClock(S3));
        assertThat(end("clock-jump", new Fault.HealClock(ALL))).containsExactly(new Fault.HealClock(ALL));
    }

    @Test
    void theFaultOfAnotherNemesisReturnsToARepairedDisk() {
        start("disk-error", new Fault.DiskError(Target.Group.LEADERS));
        start("disk-full", new Fault.DiskFull(S1, 0));
        leader = 2;

        assertThat(end("disk-full", new Fault.HealDisk(S1)))
                .containsExactly(new Fault.HealDisk(S1), new Fault.DiskError(S1));
    }

    @Test
    void aServerIsPausedUntilItsLastPauseEnds() {
        start("one", new Fault.Pause(S1));
        start("other", new Fault.Pause(S1));

        assertThat(end("one", new Fault.Resume(S1))).isEmpty();
        assertThat(end("other", new Fault.Resume(S1))).containsExactly(new Fault.Resume(S1));
    }

    private void start(String nemesis, Fault fault) {
        faults.apply(new Step(Duration.ZERO, nemesis, Step.Phase.START, fault));
    }

    private List<Fault> end(String nemesis, Fault repair) {
        return faults.apply(new Step(Duration.ZERO, nemesis, Step.Phase.END, repair)).stream()
                .map(Step::fault)
                .toList();
    }
}
