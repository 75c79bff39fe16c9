package io.raftkv.jepsen.nemesis;

import java.time.Duration;
import java.util.random.RandomGenerator;

/** A kind of fault that occurs repeatedly during a run, each time for a while. */
public interface Nemesis {

    /** The name on the command line and in reports. */
    String name();

    /** One line that says what the fault does. */
    String description();

    /**
     * Chooses at random when the fault occurs and which servers it hits.
     *
     * @param nodes the number of servers at the start, with ids from 1
     * @param length of the run
     */
    Schedule schedule(RandomGenerator random, int nodes, Duration length);
}
