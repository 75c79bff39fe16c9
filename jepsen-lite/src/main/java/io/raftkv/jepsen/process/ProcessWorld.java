package io.raftkv.jepsen.process;

import io.raftkv.common.Internal;
import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.process.internal.ProcessTestGenerator;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.run.World;
import io.raftkv.jepsen.run.internal.Runner;
import io.raftkv.jepsen.run.internal.Services;
import java.util.List;
import java.util.function.Consumer;

/** Runs tests with servers as processes, in real time. */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public final class ProcessWorld {

    /**
     * The implementation. It uses the types of this package, so it is loaded as a service and not imported.
     *
     * @hidden
     */
    @Internal
    public interface Provider {
        /** See {@link ProcessWorld#of}. */
        World open(Plan plan, ProcessOptions options, Consumer<String> progress, boolean onlyLogsOfViolation);

        /** The names of the nemeses whose faults are all possible with these servers, and mount nothing. Starts no server. */
        List<String> possibleFaults(ProcessOptions options);
    }

    private ProcessWorld() {}

    /**
     * The provider on the class path.
     *
     * @hidden
     */
    @Internal
    public static Provider provider() {
        return Services.load(Provider.class);
    }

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
        String reason = ProcessTestGenerator.whyImpossible(plan.spec().workload(), options.program());
        if (!reason.isEmpty()) {
            throw new HarnessException(reason);
        }
        return provider().open(plan, options, progress, onlyLogsOfViolation);
    }
}
