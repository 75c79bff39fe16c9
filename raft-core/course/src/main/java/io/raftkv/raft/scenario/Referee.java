package io.raftkv.raft.scenario;

import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.sim.internal.Guarantees;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Checks the paper's five guarantees (P Figure 3) continuously. A scenario fails if a guarantee is violated, unless it
 * has announced this violation. If an announced violation does not occur, the scenario fails, too.
 */
final class Referee {

    private final Guarantees guarantees = new Guarantees();
    private final Consumer<String> onBroken;
    private final Set<String> broken = new LinkedHashSet<>();
    private final List<String> allowed = new ArrayList<>();

    /** {@code onBroken} receives each violation once. */
    Referee(Consumer<String> onBroken) {
        this.onBroken = onBroken;
    }

    void restarted(long server) {
        guarantees.restarted(server);
    }

    void check(Raft raft) {
        watch(() -> guarantees.check(raft));
    }

    void applied(long server, LogEntry command) {
        watch(() -> guarantees.applied(server, command));
    }

    private void watch(Runnable check) {
        try {
            check.run();
        } catch (Guarantees.Broken e) {
            report(String.valueOf(e.getMessage()));
        }
    }

    /** Reports a violation, in words that begin with its name. */
    void report(String what) {
        if (broken.add(what)) {
            onBroken.accept(what);
        }
    }

    /** Allows violations with this beginning from now on, and requires one before the end. */
    void allow(String beginning) {
        allowed.add(beginning);
    }

    /** Whether a violation with this beginning has occurred. */
    private boolean hasSeen(String beginning) {
        return broken.stream().anyMatch(what -> what.startsWith(beginning));
    }

    /**
     * Checks the violations so far.
     *
     * @throws ScenarioFailed if one of them was not announced
     */
    void checkSoFar() {
        for (String what : broken) {
            if (allowed.stream().noneMatch(what::startsWith)) {
                throw new ScenarioFailed(what);
            }
        }
    }

    /**
     * Called at the end of the scenario.
     *
     * @throws ScenarioFailed if an announced violation has not occurred
     */
    void checkAtEnd() {
        checkSoFar();
        for (String announced : allowed) {
            if (!hasSeen(announced)) {
                throw new ScenarioFailed(
                        "this scenario should have shown this violation, but it did not occur: " + announced);
            }
        }
    }
}
