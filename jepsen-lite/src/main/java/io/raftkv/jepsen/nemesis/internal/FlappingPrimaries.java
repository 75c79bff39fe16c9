package io.raftkv.jepsen.nemesis.internal;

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

/** Cuts off the leader again and again. Its faults last longer than others, because they must span several elections. */
public record FlappingPrimaries() implements Nemesis {

    public static final String NAME = "flapping-primaries";

    private static final Fault FLAPPING =
            new Fault.Flapping(Duration.ofSeconds(2), PartitionKind.PRIMARIES, List.of(Target.Group.LEADERS));

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public String description() {
        return "the leader is cut off again and again";
    }

    @Override
    public Schedule schedule(RandomGenerator random, int nodes, Duration length) {
        var steps = new ArrayList<Step>();
        Duration at = Duration.ZERO;
        while (at.compareTo(length) < 0) {
            at = at.plusMillis(random.nextLong(1_000, 4_000));
            steps.add(new Step(at, NAME, Step.Phase.START, FLAPPING));
            at = at.plusMillis(random.nextLong(5_000, 20_000));
            steps.add(new Step(at, NAME, Step.Phase.END, new Fault.HealNetwork()));
        }
        return new Schedule(steps).until(length);
    }
}
