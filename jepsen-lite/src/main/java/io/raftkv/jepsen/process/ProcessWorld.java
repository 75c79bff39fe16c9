package io.raftkv.jepsen.process;

import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.Runner;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.run.World;
import java.util.function.Consumer;

/** Runs tests with servers as processes, in real time. */
public final class ProcessWorld {

    private ProcessWorld() {}

    /**
     * Runs a test. Returns when the run is over and everything that it started is gone.
     *
     * @param schedule the faults, in place of the random ones of the seed
     * @param progress receives a line about the progress from time to time
     * @throws HarnessException if the test cannot be carried out, or not to its end
     */
    public static TestResult run(TestSpec spec, Schedule schedule, ProcessOptions options, Consumer<String> progress) {
        return Runner.run(of(Plan.of(spec, schedule), options, progress, false));
    }

    /**
     * The world for one run, which holds ports and files until it has been run.
     *
     * @param onlyLogsOfViolation whether any other result leaves the directory for logs as it is
     */
    public static World of(Plan plan, ProcessOptions options, Consumer<String> progress, boolean onlyLogsOfViolation) {
        return ProcessRun.open(plan, options, progress, onlyLogsOfViolation);
    }
}
