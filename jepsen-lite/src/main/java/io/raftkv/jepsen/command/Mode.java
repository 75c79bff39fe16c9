package io.raftkv.jepsen.command;

import io.raftkv.jepsen.checker.Conclusion;
import io.raftkv.jepsen.node.internal.NodeWorkloads;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** What {@link RunCommand} tests. */
sealed interface Mode permits EtcdMode, ProgramMode, SequenceMode, SystemMode {

    /** Runs the tests. */
    Conclusion test() throws IOException, InterruptedException;

    /** The mode that the flags select. Refuses the flags of the other modes. */
    static Mode of(RunCommand run) {
        if (run.isGiven("--sequence")) {
            var accepted =
                    List.of("--sequence", "--seed", "--runs", "--within", "--report", "--require-plan", "--no-shrink");
            for (var option : run.command().getParseResult().matchedOptions()) {
                if (Collections.disjoint(accepted, List.of(option.names()))) {
                    throw run.badUsage(String.join(", ", option.names())
                            + ": not with --sequence, which draws its own servers and faults");
                }
            }
            return new SequenceMode(run);
        }
        if (run.system != null) {
            refuse(
                    run,
                    List.of("--world", "--conditions", "--node", "--target", "--command", "--endpoints", "--clocks"),
                    "not with --system");
            refuse(run, NodeFlags.NEED_A_PROGRAM, "not with --system");
            return new SystemMode(run, run.system);
        }
        var arguments = run.command().getParseResult().originalArgs();
        var program = run.validated(() -> Optional.ofNullable(run.nodeFlags.program(arguments, run.flags)));
        if (program.isPresent()) {
            refuse(run, List.of("--world", "--checks"), "not with --node");
            return new ProgramMode(run, program.get());
        }
        refuse(run, NodeFlags.NEED_A_PROGRAM, "only with --node");
        if (NodeWorkloads.descriptions().containsKey(run.flags.workload())) {
            throw run.badUsage(
                    "the workload " + run.flags.workload() + " is for programs; name yours with --node or --bin");
        }
        return new EtcdMode(run);
    }

    private static void refuse(RunCommand run, List<String> flags, String reason) {
        for (String flag : flags) {
            if (run.isGiven(flag)) {
                throw run.badUsage(flag + ": " + reason);
            }
        }
    }
}
