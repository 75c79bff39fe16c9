package io.raftkv.jepsen.command;

import io.raftkv.jepsen.campaign.Campaign;
import io.raftkv.jepsen.campaign.Coverage;
import io.raftkv.jepsen.checker.Conclusion;
import io.raftkv.jepsen.node.NodeWorld;
import io.raftkv.jepsen.node.internal.NodeTestGenerator;
import io.raftkv.jepsen.node.internal.NodeWorkloads;
import io.raftkv.jepsen.run.NodeProgram;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.TestSpec;
import java.io.IOException;

/** {@code run --node}: a program that speaks Maelstrom's protocol. */
record ProgramMode(RunCommand run, NodeProgram program) implements Mode {

    @Override
    public Conclusion test() throws IOException, InterruptedException {
        if (!run.isGiven("--workload")) {
            throw run.badUsage("--node needs --workload: one of "
                    + String.join(", ", NodeWorkloads.descriptions().keySet()));
        }
        if (run.within != null
                && (run.flags.schedule() != null || run.isGiven("--runs") || run.isGiven("--conditions"))) {
            throw run.badUsage(
                    "--within chooses random faults for each run; omit it, or --schedule, --runs and --conditions");
        }
        TestSpec first = run.flags.first(program, 0);
        try {
            NodeWorld.check(Plan.of(first, run.flags.scheduleOf(first)));
        } catch (IllegalArgumentException wrong) {
            throw run.badUsage(String.valueOf(wrong.getMessage()));
        }
        if (run.within == null) {
            return run.runEach(
                    program.commandText(), first, (plan, progress) -> SavedRuns.worldOf(plan, run.err()::println));
        }
        var draw = new NodeTestGenerator(first, run.flags.drawnParts());
        Campaign campaign =
                run.searchOf(program.commandText(), first.seed(), run.within, Coverage.ofRandom(draw.kinds()));
        return campaign.search(
                (plan, progress) -> NodeWorld.of(line -> {}).open(plan, campaign::isOver),
                draw::test,
                RunCommand.CORES);
    }
}
