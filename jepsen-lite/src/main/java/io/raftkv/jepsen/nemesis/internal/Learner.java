package io.raftkv.jepsen.nemesis.internal;

import io.raftkv.jepsen.nemesis.Nemesis;
import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.PartitionKind;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Adds a learner, and repeatedly cuts it off together with the leader. In a cluster of three voters, these two are as many as a
 * majority, but must serve nothing. In most runs the leader's clock stops, too, so it still leads while its successor writes.
 */
public record Learner() implements Nemesis {

    public static final String NAME = "learner";

    private static final int RUNS_PER_RIGHT_CLOCK = 3;

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public String description() {
        return "a learner is added, gets the other faults, too, and is cut off together with the leader";
    }

    @Override
    public Schedule schedule(RandomGenerator random, int nodes, Duration length) {
        long id = nodes + 1L;
        var add = new Fault.Members(
                MembershipChange.of(new MembershipChange.Step.AddLearner(id, SimulatedCluster.addressOf(id))));
        var cut =
                new Fault.Partition(PartitionKind.PARTITION_HALF, List.of(Target.Group.LEADERS, new Target.Server(id)));
        boolean stopsClock = random.nextInt(RUNS_PER_RIGHT_CLOCK) > 0;
        var steps = new ArrayList<Step>();
        // The request fails without a leader, and changes nothing once it has succeeded.
        for (Duration at = Duration.ZERO; at.compareTo(FaultAim.ELECTED) < 0; at = at.plusSeconds(2)) {
            steps.add(new Step(at, NAME, Step.Phase.START, add));
        }
        Duration at = FaultAim.WARM_UP.plusMillis(random.nextLong(6_000));
        while (at.compareTo(length) < 0) {
            Duration over = at.plusMillis(random.nextLong(2_000, 6_000));
            steps.add(new Step(at, NAME, Step.Phase.START, cut));
            if (stopsClock) {
                steps.add(new Step(at, NAME, Step.Phase.START, new Fault.ClockFreeze(Target.Group.LEADERS)));
                steps.add(new Step(over, NAME, Step.Phase.END, new Fault.HealClock(Target.Group.ALL)));
            }
            steps.add(new Step(over, NAME, Step.Phase.END, new Fault.HealNetwork()));
            at = over.plusMillis(random.nextLong(3_000, 12_000));
        }
        return new Schedule(steps).until(length);
    }
}
