package io.raftkv.jepsen.workload;

import java.util.List;
import java.util.random.RandomGenerator;

/** Random choices that several workloads make. */
final class Chance {

    private Chance() {}

    /** One of the values, each with the same probability. */
    static <T> T anyOf(RandomGenerator random, List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
