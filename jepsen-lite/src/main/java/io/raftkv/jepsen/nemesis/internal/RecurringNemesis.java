package io.raftkv.jepsen.nemesis.internal;

import io.raftkv.jepsen.nemesis.Moment;
import io.raftkv.jepsen.nemesis.Nemesis;
import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.raft.sim.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * A nemesis that repeatedly waits, injects a fault, and heals it after a while. The first fault comes after a leader
 * has been elected, and the last one ends before the run does. One fault in four waits for a {@link Moment}, and begins
 * to wait as soon as the previous fault is over.
 *
 * @param injection chooses at random what happens each time
 */
record RecurringNemesis(String name, String description, Injection injection) implements Nemesis {

    private static final Duration FIRST = Duration.ofSeconds(3);
    private static final long SHORTEST_MILLIS = 500;
    private static final long LONGEST_MILLIS = 6_000;
    private static final int FAULTS_PER_MOMENT = 4;
    private static final List<Moment> MOMENTS = List.of(Moment.ELECTION, Moment.SNAPSHOT, Moment.MEMBERSHIP_CHANGE);

    /** Creates one fault of the nemesis. */
    @FunctionalInterface
    interface Injection {

        /** Chooses the start of a fault and how it is healed. */
        Episode draw(RandomGenerator random, Victims victims);
    }

    /**
     * One fault.
     *
     * @param start the parts of its start, which follow each other within milliseconds
     * @param end the parts that heal it, all at once; empty if it is over at once
     */
    record Episode(List<Fault> start, List<Fault> end) {
        static Episode of(Fault start, Fault end) {
            return new Episode(List.of(start), List.of(end));
        }

        /** Creates a fault that is over at once. */
        static Episode of(Fault only) {
            return new Episode(List.of(only), List.of());
        }
    }

    @Override
    public Schedule schedule(RandomGenerator random, int nodes, Duration length) {
        var victims = new Victims(random, nodes);
        var steps = new ArrayList<Step>();
        var moment = Moment.AT_ONCE;
        Duration at = FIRST.plus(pause(random).dividedBy(2));
        while (true) {
            Episode episode = injection.draw(random, victims);
            var starts = new ArrayList<Step>();
            starts.add(
                    new Step(at, moment, name, Step.Phase.START, episode.start().getFirst()));
            Duration begun = moment == Moment.AT_ONCE ? at : at.plus(Moment.LONGEST_WAIT);
            begun = begun.plusMillis(random.nextLong(1, 300));
            for (Fault fault : episode.start().subList(1, episode.start().size())) {
                starts.add(new Step(begun, name, Step.Phase.START, fault));
                begun = begun.plusMillis(random.nextLong(1, 300));
            }
            Duration over = begun.plus(pause(random));
            if (over.compareTo(length) > 0) {
                return new Schedule(steps);
            }
            steps.addAll(starts);
            for (Fault fault : episode.end()) {
                steps.add(new Step(over, name, Step.Phase.END, fault));
            }
            Duration pause = pause(random);
            boolean waits = random.nextInt(FAULTS_PER_MOMENT) == 0;
            moment = waits ? MOMENTS.get(random.nextInt(MOMENTS.size())) : Moment.AT_ONCE;
            at = waits ? over : over.plus(pause);
        }
    }

    private static Duration pause(RandomGenerator random) {
        return Duration.ofMillis(random.nextLong(SHORTEST_MILLIS, LONGEST_MILLIS));
    }
}
