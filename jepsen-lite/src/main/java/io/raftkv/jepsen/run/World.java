package io.raftkv.jepsen.run;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.run.TestResult.Finding;
import io.raftkv.jepsen.run.internal.ActiveFaults;
import io.raftkv.jepsen.run.internal.ClientProcess;
import io.raftkv.jepsen.run.internal.Runner;
import java.util.List;
import java.util.Map;

/**
 * The servers, clients and faults of one run, of one kind: simulated servers, real processes, or programs that speak
 * Maelstrom's protocol. The {@link Runner} calls the steps in the order in which they stand here, on one thread. A new kind of
 * world has a {@link ClientProcess} for each client and one {@link ActiveFaults}. A new kind of real server needs only a {@code Target}.
 */
public interface World {

    /** The name of this kind of world, for {@link SavedRun#world}. */
    String name();

    /** What is run. */
    Plan plan();

    /** Whether a hang or a crash needs a second run even outside a search, because the user has not chosen the load. */
    default boolean needsConfirmation() {
        return false;
    }

    /** Whether the faults come from the plan, so that a smaller plan gives a smaller run. */
    default boolean canBeShrunk() {
        return true;
    }

    /** Starts what must work before the plan's time begins. If it does not, adds the reason and returns false. */
    default boolean setUp(List<Finding> findings) {
        return true;
    }

    /**
     * Performs the next three steps. A world whose servers can end them with an exception adds that as a finding.
     *
     * @return whether the history can be judged
     */
    default boolean attempt(Runnable steps, List<Finding> findings) {
        steps.run();
        return true;
    }

    /** Lets the clients work and the faults happen until the plan's time is over. */
    void runClientsAndFaults();

    /** Ends all faults and stops the clients. Before that, {@link ActiveFaults} decides what ends a fault. */
    void heal();

    /** Waits for the servers to recover, performs the final reads, and adds the findings about the servers. */
    void checkRecovery(List<Finding> findings);

    /** The history so far. */
    History history();

    /** Whether a fault of this nemesis has hit anything. */
    boolean hasStruck(String nemesis);

    /** The variants of a nemesis that a plan owes, such as the kinds of files to damage, each with whether this run had it. */
    default Map<String, Boolean> variants(String nemesis) {
        return Map.of();
    }

    /** The number of clients that never began an operation. */
    long idleClients();

    /** Adds the findings about the history: whether something was {@code tested}, and the verdict of the checker. */
    void judge(Verdict tested, List<Finding> findings);

    /** Removes all processes and files, also after a step has thrown an exception. */
    default void tearDown(List<Finding> findings) {}
}
