package io.raftkv.benchmarks.compare.kv;

import io.raftkv.benchmarks.compare.Case;
import io.raftkv.benchmarks.load.LoadWorkload;
import java.time.Duration;
import java.util.List;

/**
 * The measurements of a server comparison, and their durations. Every round starts new servers with empty directories, first
 * for this project's load generator, then for etcd's.
 *
 * @param rounds the number of rounds
 * @param keys the number of keys
 * @param idle how long new servers wait for their first request
 * @param first the duration of the measurement that begins with it
 * @param warmUp how long each kind of load, except puts, runs before it is measured
 * @param putWarmUp the same for puts. It is the longest, because puts run the most code, which must be compiled
 * @param settle the time at the beginning of each measurement that does not count
 * @param duration the duration of each measurement
 * @param load how long etcd's load generator puts keys before it measures warm servers
 * @param requests the number of requests in a short measurement with etcd's load generator
 */
record KvPlan(
        int rounds,
        int keys,
        Duration idle,
        Duration first,
        Duration warmUp,
        Duration putWarmUp,
        Duration settle,
        Duration duration,
        Duration load,
        int requests) {

    /**
     * The measured loads, in order. Puts come after the gets, which warm up the code that all requests share, and
     * before the other loads, most of which write.
     */
    static final List<LoadWorkload> WORKLOADS = List.of(
            LoadWorkload.LINEARIZABLE_GET,
            LoadWorkload.SERIALIZABLE_GET,
            LoadWorkload.PUT,
            LoadWorkload.MIXED,
            LoadWorkload.TRANSACTION,
            LoadWorkload.PAGE);

    /** The number of clients for filling the store and for warming up. */
    static final int WARM_UP_CLIENTS = 256;

    /** Three rounds, which take three quarters of an hour. */
    static KvPlan full() {
        return new KvPlan(
                3,
                100_000,
                Duration.ofSeconds(10),
                Duration.ofSeconds(10),
                Duration.ofSeconds(10),
                Duration.ofSeconds(60),
                Duration.ofMillis(300),
                Duration.ofMillis(1_700),
                Duration.ofMinutes(3),
                30_000);
    }

    /** One round, which takes three minutes. */
    static KvPlan quick() {
        return new KvPlan(
                1,
                20_000,
                Duration.ofSeconds(3),
                Duration.ofSeconds(3),
                Duration.ofSeconds(2),
                Duration.ofSeconds(15),
                Duration.ofMillis(200),
                Duration.ofMillis(800),
                Duration.ofSeconds(15),
                10_000);
    }

    /** The same plan with another number of rounds. */
    KvPlan rounds(int other) {
        return new KvPlan(other, keys, idle, first, warmUp, putWarmUp, settle, duration, load, requests);
    }

    /** How long a kind of load runs before it is measured. */
    Duration warmUp(LoadWorkload workload) {
        return workload == LoadWorkload.PUT ? putWarmUp : warmUp;
    }

    /** Numbers of clients for a kind of load. */
    static List<Integer> clients(LoadWorkload workload) {
        return switch (workload) {
            case TRANSACTION, PAGE -> List.of(64);
            case PUT, LINEARIZABLE_GET, SERIALIZABLE_GET, MIXED -> List.of(1, 16, 64, 256, 1000);
        };
    }

    /** Puts in the first minute of new servers. */
    static Case firstPuts(int clients) {
        return new Case("first puts", clients);
    }

    static Case puts(int clients) {
        return new Case(LoadWorkload.PUT.title(), clients);
    }

    static Case gets(boolean isSerializable) {
        var workload = isSerializable ? LoadWorkload.SERIALIZABLE_GET : LoadWorkload.LINEARIZABLE_GET;
        return new Case(workload.title(), WARM_UP_CLIENTS);
    }
}
