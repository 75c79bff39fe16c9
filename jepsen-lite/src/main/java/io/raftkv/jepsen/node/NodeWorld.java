package io.raftkv.jepsen.node;

import io.raftkv.jepsen.nemesis.Nemeses;
import io.raftkv.jepsen.nemesis.Nemesis;
import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.jepsen.nemesis.internal.NemesisCatalog;
import io.raftkv.jepsen.nemesis.internal.NemesisKind.Mode;
import io.raftkv.jepsen.node.internal.NodeFaults;
import io.raftkv.jepsen.node.internal.NodeWorkloads;
import io.raftkv.jepsen.os.LoopDisks;
import io.raftkv.jepsen.report.ReplayableWorld;
import io.raftkv.jepsen.run.NodeProgram;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.run.internal.Runner;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Runs tests whose servers are programs that speak Maelstrom's protocol. Threads may share it.
 *
 * @param patience how long a node may take to answer {@code init} or a tick
 * @param hurries whether time jumps ahead as long as the nodes only respond to messages. That is right only for a program
 *     that is known to have no timers
 * @param progress receives a line now and then during a long run
 */
public record NodeWorld(Duration patience, boolean hurries, Consumer<String> progress) {

    /** A world with the usual timeout, which {@code -Draftkv.jepsen.patience} changes, in seconds. */
    public static NodeWorld of(Consumer<String> progress) {
        return new NodeWorld(Duration.ofSeconds(Integer.getInteger("raftkv.jepsen.patience", 20)), false, progress);
    }

    /** The same world for a program without timers. */
    public NodeWorld hurrying() {
        return new NodeWorld(patience, true, progress);
    }

    /**
     * Checks that a plan can be run.
     *
     * @throws IllegalArgumentException if it has no program, or its workload or a fault does not exist for programs
     */
    public static void check(Plan plan) {
        var known = NodeWorkloads.descriptions().keySet();
        if (!known.contains(plan.spec().workload())) {
            throw new IllegalArgumentException("there is no workload '"
                    + plan.spec().workload() + "' for programs, only " + String.join(", ", known));
        }
        NodeWorkloads.create(plan.spec(), programOf(plan.spec()));
        for (Nemesis nemesis : Nemeses.parse(plan.spec().nemesis())) {
            if (!nemeses().contains(nemesis.name())) {
                throw new IllegalArgumentException(
                        "programs have no fault " + nemesis.name() + ", only " + String.join(", ", nemeses()));
            }
        }
        for (Step step : plan.schedule().steps()) {
            if (!NodeFaults.isPossible(step.fault())) {
                throw new IllegalArgumentException(
                        "step '" + step
                                + "' is impossible with programs, which can only be killed, paused and given a bad network, or lose power");
            }
            String reason = LoopDisks.whyImpossible(step.fault());
            if (!reason.isEmpty()) {
                throw new IllegalArgumentException(step.nemesis() + " cannot be done here: " + reason);
            }
        }
    }

    /** The names of the faults that programs can get. */
    public static List<String> nemeses() {
        return NemesisCatalog.names(kind -> kind.modes().contains(Mode.NODE));
    }

    /**
     * Runs a plan that passes {@link #check}. No process and no file remains.
     *
     * @throws io.raftkv.jepsen.process.HarnessException if the program cannot be started
     */
    public NodeResult run(Plan plan) {
        return run(plan, () -> false);
    }

    /**
     * Runs a plan as a part of a search.
     *
     * @param isSearchOver once it is, a run is given up as soon as it has taken longer than planned
     */
    public NodeResult run(Plan plan, BooleanSupplier isSearchOver) {
        var run = new NodeRun(plan, programOf(plan.spec()), this, isSearchOver);
        var _ = Runner.run(run); // the trace includes it
        return run.runTrace();
    }

    /** The world for one such run, which holds a directory until it has been run. */
    public ReplayableWorld open(Plan plan, BooleanSupplier isSearchOver) {
        return new NodeRun(plan, programOf(plan.spec()), this, isSearchOver);
    }

    private static NodeProgram programOf(TestSpec spec) {
        var program = spec.program();
        if (program == null) {
            throw new IllegalArgumentException("the test names no program");
        }
        return program;
    }
}
