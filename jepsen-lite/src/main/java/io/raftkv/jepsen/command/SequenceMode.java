package io.raftkv.jepsen.command;

import io.raftkv.jepsen.campaign.Campaign;
import io.raftkv.jepsen.campaign.Coverage;
import io.raftkv.jepsen.checker.Conclusion;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.TestSpec;
import java.io.IOException;
import java.util.List;
import java.util.function.LongFunction;

/** {@code run --sequence}. */
record SequenceMode(RunCommand run) implements Mode {

    @Override
    public Conclusion test() throws IOException, InterruptedException {
        if (run.sequences.isEmpty()
                || !run.command().getParseResult().matchedPositionals().isEmpty()) {
            throw run.badUsage("--sequence takes kinds that are separated by commas; see list");
        }
        if (run.within != null && run.isGiven("--runs")) {
            throw run.badUsage("--within and --runs both say when to stop; omit one of them");
        }
        var turns = run.validated(() -> run.extension.sequencesInTurn(run.sequences, run.flags.seed()));
        LongFunction<TestSpec> tests = seed -> turns.apply(seed - run.flags.seed());
        Campaign campaign = run.searchOf(
                "raftkv",
                run.flags.seed(),
                run.within,
                Coverage.ofRandom(List.of()).workloads(run.workloadsOf(run.sequences)));
        try (var worker = run.extension.newSequenceRunner().orElseThrow()) {
            return run.within == null
                    ? campaign.runEach(
                            worker::open,
                            seed -> Plan.of(tests.apply(seed)),
                            Math.clamp((long) run.runs * run.sequences.size(), 1, Integer.MAX_VALUE))
                    : campaign.search(worker::open, tests, 1);
        }
    }
}
