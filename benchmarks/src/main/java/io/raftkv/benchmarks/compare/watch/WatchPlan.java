package io.raftkv.benchmarks.compare.watch;

import io.raftkv.benchmarks.compare.Case;
import java.time.Duration;
import java.util.List;

/**
 * The measurements of watches and leases, and their durations. Every round starts new servers with empty directories.
 *
 * @param rounds the number of rounds
 * @param watches numbers of watches on the same key, in ascending order
 * @param leases the number of leases that are granted
 * @param warmUp how long puts run before everything else
 * @param duration the duration of each measurement
 */
record WatchPlan(int rounds, List<Integer> watches, int leases, Duration warmUp, Duration duration) {

    /** The number of clients for puts and leases. */
    static final int CLIENTS = 64;

    /** Three rounds, which take a quarter of an hour. */
    static WatchPlan full() {
        return new WatchPlan(3, List.of(1, 100, 10_000), 100_000, Duration.ofSeconds(60), Duration.ofSeconds(10));
    }

    /** One round, which takes two minutes. */
    static WatchPlan quick() {
        return new WatchPlan(1, List.of(1, 100, 1_000), 10_000, Duration.ofSeconds(15), Duration.ofSeconds(3));
    }

    /** The same plan with another number of rounds. */
    WatchPlan rounds(int other) {
        return new WatchPlan(other, watches, leases, warmUp, duration);
    }

    /** From a put to its event at each of this many watches. One operation is one event. */
    static Case events(int watches) {
        return new Case("put to event, by watches", watches);
    }

    /** Puts of keys that this many watches follow. */
    static Case watchedPuts(int watches) {
        return new Case("puts while watched, by watches", watches);
    }

    /** New leases. */
    static Case grants() {
        return new Case("lease grants", CLIENTS);
    }

    /** Renewals of leases. */
    static Case keepAlives() {
        return new Case("lease keep-alives", CLIENTS);
    }
}
