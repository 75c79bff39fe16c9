package io.raftkv.raft.exercise.command;

import io.raftkv.common.FlagDuration;
import io.raftkv.raft.exercise.course.Unusable;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The options of {@code cluster} and {@code jepsen} for the exercise {@code raft}. Other exercises pass theirs on to a program. */
final class RaftOptions {
    @Option(names = "--no-open")
    boolean staysClosed;

    @Option(names = "--stages")
    String stages = "7-8";

    @Option(names = "--seed")
    long seed = ThreadLocalRandom.current().nextInt(1_000, Integer.MAX_VALUE);

    @Option(names = "--within")
    private String within = "1m";

    /** @throws Unusable if an argument is not one of the {@code allowed} options with a value that fits */
    static RaftOptions parse(List<String> arguments, String... allowed) {
        var options = new RaftOptions();
        String usage = "for the exercise raft, this command takes only " + String.join(", ", allowed);
        try {
            var parsed = new CommandLine(options).setExpandAtFiles(false).parseArgs(arguments.toArray(String[]::new));
            if (!parsed.matchedOptions().stream()
                    .allMatch(option -> List.of(allowed).contains(option.longestName()))) {
                throw new Unusable(usage);
            }
        } catch (CommandLine.ParameterException wrong) {
            throw new Unusable(wrong.getMessage() + "; " + usage);
        }
        return options;
    }

    Duration within() {
        try {
            return FlagDuration.parse(within);
        } catch (IllegalArgumentException malformed) {
            throw new Unusable("--within needs a time such as 30s, 10m or 2h, not '" + within + "'");
        }
    }
}
