package io.raftkv.jepsen.command;

import io.raftkv.jepsen.history.TextFile;
import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.node.NodeDraw;
import io.raftkv.jepsen.run.Conditions;
import io.raftkv.jepsen.run.NodeProgram;
import io.raftkv.jepsen.run.TestSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The flags of {@code run} that describe a test. The methods throw a {@link ParameterException} if they make no sense. */
final class TestFlags {

    /** Most programs run in real time, so their tests are shorter than others. */
    private static final Duration TIME_OF_PROGRAMS = Duration.ofSeconds(20);

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = {"--workload", "-w"},
            defaultValue = "register",
            paramLabel = "NAME",
            description = "operations of the clients; see list (default: ${DEFAULT-VALUE})")
    private String workload = "";

    @Option(names = "--nemesis", paramLabel = "NAME[+NAME...]", description = "faults; see list (default: none)")
    private @Nullable String nemesis;

    @Option(
            names = "--schedule",
            paramLabel = "FILE",
            description = "file with the faults, in place of the random ones of --nemesis")
    private @Nullable Path schedule;

    @Option(
            names = {"--nodes", "--node-count"},
            defaultValue = "3",
            paramLabel = "N",
            description = "number of servers (default: ${DEFAULT-VALUE})")
    private int nodes;

    @Option(
            names = {"--clients", "--concurrency"},
            defaultValue = "5",
            paramLabel = "N",
            description =
                    "number of clients; 2n means two for each server (default: ${DEFAULT-VALUE}; with --node at least 1n)")
    private String clients = "";

    @Option(
            names = "--rate",
            defaultValue = "100",
            paramLabel = "N",
            description = "operations per second of all clients together (default: ${DEFAULT-VALUE})")
    private int rate;

    @Option(
            names = "--time",
            defaultValue = "60s",
            paramLabel = "TIME",
            description = "how long clients work, such as 60s (default: ${DEFAULT-VALUE}; with --node 20s)")
    private Duration time = Duration.ZERO;

    @Option(names = "--time-limit", paramLabel = "SECONDS", description = "the same as --time, in seconds")
    private int timeLimit;

    @Option(
            names = "--seed",
            defaultValue = "1",
            paramLabel = "N",
            description = "determines all random choices (default: ${DEFAULT-VALUE})")
    private long seed;

    @Option(
            names = "--conditions",
            defaultValue = "usual",
            paramLabel = "WHICH",
            description =
                    "usual; or random (also: drawn): the seed also sets the limits and timers of the servers, the habits of the"
                            + " clients and the pace of the faults (default: ${DEFAULT-VALUE})")
    private String conditions = "";

    String workload() {
        return workload;
    }

    @Nullable
    String nemesis() {
        return nemesis;
    }

    @Nullable
    Path schedule() {
        return schedule;
    }

    long seed() {
        return seed;
    }

    void requireOneSourceOfFaults() {
        if (nemesis != null && schedule != null) {
            throw badUsage("--nemesis and --schedule exclude each other: faults are either random, as with --nemesis "
                    + nemesis + ", or those of " + schedule);
        }
    }

    /**
     * The test of the first seed.
     *
     * @param running the number of servers that already run; 0 if the tester starts them
     */
    TestSpec first(@Nullable NodeProgram program, int running) {
        try {
            int servers = running == 0 ? nodes : running;
            boolean isUsual = program == null;
            return new TestSpec(
                    workload,
                    nemesis == null ? "none" : nemesis.replace(',', '+'),
                    servers,
                    Math.max(Quantities.clients(clients, servers), isUsual || isGiven("--clients") ? 0 : servers),
                    rate,
                    isGiven("--time-limit")
                            ? Duration.ofSeconds(timeLimit)
                            : isUsual || isGiven("--time") ? time : TIME_OF_PROGRAMS,
                    seed,
                    Conditions.parse(conditions),
                    program);
        } catch (IllegalArgumentException wrong) {
            throw badUsage(wrong.getMessage());
        }
    }

    Schedule scheduleOf(TestSpec test) {
        if (schedule == null) {
            return test.schedule();
        }
        try {
            var faults = Schedule.parse(TextFile.read(schedule));
            if (faults.steps().isEmpty()) {
                throw new IllegalArgumentException(
                        "the schedule has no steps, so no fault would be injected; omit the flag if that is intended");
            }
            faults.requireToFit(test.nodes(), test.clients(), test.time());
            return faults;
        } catch (IllegalArgumentException wrong) {
            throw badUsage("--schedule " + schedule + ": " + wrong.getMessage());
        } catch (IOException unreadable) {
            throw badUsage("--schedule " + SavedRuns.reason(schedule.toString(), unreadable));
        }
    }

    /** What a search may draw for a program, because no flag sets it. */
    Set<NodeDraw.Part> drawnParts() {
        return Stream.of(NodeDraw.Part.values())
                .filter(part -> !switch (part) {
                    case FAULTS -> isGiven("--nemesis");
                    case NODES -> isGiven("--nodes");
                    case CLIENTS -> isGiven("--clients");
                    case RATE -> isGiven("--rate");
                    case LATENCY -> isGiven("--latency") || isGiven("--latency-dist");
                })
                .collect(Collectors.toSet());
    }

    private boolean isGiven(String flag) {
        return spec.commandLine().getParseResult().hasMatchedOption(flag);
    }

    private ParameterException badUsage(@Nullable String message) {
        return new ParameterException(spec.commandLine(), String.valueOf(message));
    }
}
