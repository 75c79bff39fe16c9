package io.raftkv.jepsen.nemesis.internal;

import io.raftkv.jepsen.nemesis.Moment;
import io.raftkv.jepsen.nemesis.Nemesis;
import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.PartitionKind;
import io.raftkv.raft.sim.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Cuts off the leader, and then its successor in its place, before anybody has the successor's first entry. The two are
 * left with different entries at one index, as in Figure 8 of the paper.
 */
record ShortReigns() implements Nemesis {

    private static final Fault CUT = new Fault.Partition(PartitionKind.PRIMARIES, List.of(Target.Group.LEADERS));
    private static final Fault HEAL = new Fault.HealNetwork();

    @Override
    public String name() {
        return "short-reigns";
    }

    @Override
    public String description() {
        return "the leader is cut off, and then its successor as soon as it is elected";
    }

    @Override
    public Schedule schedule(RandomGenerator random, int nodes, Duration length) {
        var steps = new ArrayList<Step>();
        Duration at = Duration.ofMillis(random.nextLong(3_000, 6_000));
        while (true) {
            Duration awaited = at.plusMillis(random.nextLong(1, 1_000));
            Duration over = awaited.plus(Moment.LONGEST_WAIT).plusMillis(random.nextLong(2_000, 6_000));
            if (over.compareTo(length) > 0) {
                return new Schedule(steps);
            }
            steps.add(new Step(at, name(), Step.Phase.START, CUT));
            steps.add(new Step(awaited, Moment.ELECTION, name(), Step.Phase.END, HEAL));
            steps.add(new Step(awaited, Moment.ELECTION, name(), Step.Phase.START, CUT));
            steps.add(new Step(over, name(), Step.Phase.END, HEAL));
            at = over.plusMillis(random.nextLong(500, 6_000));
        }
    }
}
