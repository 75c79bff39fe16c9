package io.raftkv.jepsen.real;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.jepsen.net.ProcessNetwork;
import io.raftkv.jepsen.os.ClockControl;
import io.raftkv.jepsen.process.HarnessException;
import io.raftkv.jepsen.run.TestResult.Finding;
import io.raftkv.jepsen.run.internal.ClientProcess;
import io.raftkv.raft.sim.Link;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * One kind of real server, for one {@link RealRun}. The constructor starts no server, and registers all clean-up with the
 * run's temporary directory.
 */
public interface Target {

    /** The name of the world, for {@code run.json}. */
    String name();

    /** Starts, kills and pauses the servers, and knows who leads. */
    ServerProcesses servers();

    ProcessNetwork network();

    ClockControl clocks();

    /** The faults that need the API or the files of the servers. */
    TargetFaults faults();

    /**
     * Starts the servers, and waits until they are ready.
     *
     * @return a violation if that fails although the configuration is known to be right
     * @throws HarnessException if it fails otherwise
     */
    Verdict launch();

    /** Connects a client. Each call of the result performs one operation, and records it with {@code process}. */
    Runnable client(int number, ClientProcess process, RandomGenerator random);

    /** Runs the injection of a step that is due, on the thread of the faults: now, or at the step's moment. */
    default void atMomentOf(Step step, Runnable injection) {
        injection.run();
    }

    /** Whether this part of the history has the successful writes that give faults something to endanger. */
    boolean hasWrites(History part);

    /** Stops waiting for moments, before the faults are healed. */
    default void cancelMoments() {}

    /** Waits for the servers to recover, reads everything back, and adds the findings about the servers. */
    void checkRecovery(List<Finding> findings);

    /** The finding that says which faults took effect. Each world has its own name for it. */
    Finding faultFinding(Verdict effects);

    /** The history as the checkers must see it. */
    History history();

    /** As {@link io.raftkv.jepsen.run.World#judge}. */
    void judge(Verdict tested, List<Finding> findings);

    /** Called with all findings, before the files of the servers are deleted. */
    default void beforeTearDown(List<Finding> findings) {}

    /** The output of servers and clients by name; empty if the target keeps it in files. */
    default Map<String, String> logs() {
        return Map.of();
    }

    /** What the servers have said about their version during the run; empty if nothing. */
    String version();

    /** Copies the user's files that another machine needs into a report, and returns the flags that select these servers there. */
    String export(Path report) throws IOException;

    /** Called before the clients begin, if the schedule has a power loss. */
    void expectPowerLoss();

    /** Called when servers have lost power, and before they restart. */
    void afterPowerLoss();

    /** Tells the user of a step that has been carried out. {@code cut} has the links that are cut now. */
    default void report(Step step, Set<Link> cut) {}

    /** Tells the user if another server leads. Called about once a second, by the thread of the run. */
    default void reportLeader() {}
}
