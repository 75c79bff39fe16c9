package io.raftkv.jepsen.run.internal;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.raft.sim.Fault;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Faults need writes to endanger. A run in real time repeats its schedule until they have had some, so a busy machine makes it longer. */
public final class Rounds {

    /** How often the schedule runs at most. */
    public static final int MAX = 5;

    /** The verdict if no round has helped. */
    public static final Verdict NOTHING_ENDANGERED = new Verdict.Unknown(
            "writes of some type failed always, or succeeded only after the faults, so they had too little to endanger;"
                    + " leave a majority running for a part of the time, or use a less busy machine");

    /** Faults that leave the members and their disks as they were, so that the same schedule fits again. */
    private static final Set<Class<?>> REPEATABLE = Set.of(
            Fault.Kill.class,
            Fault.Restart.class,
            Fault.Pause.class,
            Fault.Resume.class,
            Fault.PowerLoss.class,
            Fault.Partition.class,
            Fault.Flapping.class,
            Fault.Links.class,
            Fault.OneLink.class,
            Fault.HealNetwork.class,
            Fault.ClientLinks.class,
            Fault.HealClients.class,
            Fault.Silence.class,
            Fault.ClockDrift.class,
            Fault.ClockJump.class,
            Fault.ClockFreeze.class,
            Fault.ClockStrobe.class,
            Fault.HealClock.class,
            Fault.TransferLeadership.class,
            Fault.Compact.class);

    private Rounds() {}

    public static boolean canRepeat(Schedule schedule) {
        return schedule.steps().stream()
                .allMatch(step -> REPEATABLE.contains(step.fault().getClass()));
    }

    /** The history up to the end of its last fault, or all of it so far if a fault is still in force or there was none. */
    public static History untilFaultsEnded(History history) {
        List<Event> events = history.events().stream()
                .takeWhile(event -> !event.isNemesis() || !event.function().equals("heal"))
                .toList();
        for (int i = events.size() - 1; i >= 0; i--) {
            if (events.get(i).isNemesis()
                    && events.get(i).value() instanceof Map<?, ?> step
                    && step.containsKey("fault")) {
                return new History(Step.Phase.END.toString().equals(step.get("phase")) ? events.subList(0, i) : events);
            }
        }
        return new History(events);
    }
}
