package io.raftkv.jepsen.etcd;

import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.process.ProcessOptions;
import io.raftkv.jepsen.process.ProcessWorld;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.TestSpec;
import java.util.function.Predicate;

/**
 * Runs tests with real servers until one has tested what it should. On a busy machine, the cluster may have no leader
 * when a fault needs one. The fault then has no effect, and the verdict is unknown. Such a run is repeated.
 */
final class Conclusive {

    private static final int MOST_RUNS = 6;

    private Conclusive() {}

    static TestResult run(TestSpec spec, Schedule schedule, ProcessOptions options) {
        return run(spec, schedule, options, result -> true);
    }

    /** @param isTested whether a run has tested what it should */
    static TestResult run(TestSpec spec, Schedule schedule, ProcessOptions options, Predicate<TestResult> isTested) {
        for (int run = 1; ; run++) {
            var result = ProcessWorld.run(spec, schedule, options, System.out::println);
            boolean isConclusive = result.isViolated() || result.isGood() && isTested.test(result);
            if (isConclusive || run == MOST_RUNS) {
                return result;
            }
            System.out.println("run " + run + " tested too little and is repeated: " + result.findings());
        }
    }
}
