package io.raftkv.jepsen.junit;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.nemesis.Nemeses;
import io.raftkv.jepsen.nemesis.Nemesis;
import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.jepsen.run.internal.Examination;
import io.raftkv.raft.sim.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Injects the faults of a test. */
public final class TestNemesis {

    private final SimulatedTest test;
    private final long seed;
    private final int nodes;
    private final List<Nemesis> active = new ArrayList<>();

    /** All nemeses that were requested. */
    private final List<Nemesis> asked = new ArrayList<>();

    TestNemesis(SimulatedTest test, long seed, int nodes) {
        this.test = test;
        this.seed = seed;
        this.nodes = nodes;
    }

    /**
     * Starts nemeses that inject faults repeatedly from now on; the seed determines when and where. In each {@link
     * SimulatedTest#runFor}, the first fault comes after some seconds and the last one is healed before the end, so it
     * should last 15 seconds or longer.
     *
     * @param composition names of {@link Nemeses} joined by {@code +}, such as {@code partition-one+kill}
     * @throws IllegalArgumentException if a name is unknown; the message lists all names
     */
    public void inject(String composition) {
        List<Nemesis> nemeses = Nemeses.parse(composition);
        active.addAll(nemeses);
        asked.addAll(nemeses);
    }

    /** Injects one fault now. It lasts until it is healed. */
    public void inject(Fault fault) {
        String name = fault.text().split(" ", 2)[0];
        schedule(new Schedule(List.of(new Step(now(), name, Step.Phase.START, fault))));
    }

    /** Heals everything now and stops all nemeses. */
    public void heal() {
        active.clear();
        test.run().heal();
    }

    /** Whether every requested nemesis had time to take effect. A variant with its own faults need not have them all. */
    Verdict struckAll(Schedule schedule) {
        return test.variant().schedule() != null
                ? new Verdict.Valid("as planned")
                : Examination.struckAll(
                        asked, schedule, "runFor was too short, or came before inject, for a fault of ");
    }

    void injectWithin(Duration time) {
        Duration begin = now();
        for (Nemesis nemesis : active) {
            var random = new SplittableRandom(seed * 31 + nemesis.name().hashCode() + begin.toNanos());
            schedule(nemesis.schedule(random, nodes, time).laterBy(begin));
        }
    }

    /** In a variant with its own faults, only those are injected. */
    private void schedule(Schedule drawn) {
        Schedule only = test.variant().schedule();
        test.run()
                .schedule(
                        only == null
                                ? drawn
                                : new Schedule(drawn.steps().stream()
                                        .filter(only.steps()::contains)
                                        .toList()));
    }

    private Duration now() {
        return Duration.ofNanos(test.run().now());
    }
}
