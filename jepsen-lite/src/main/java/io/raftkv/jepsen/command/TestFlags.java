package io.raftkv.jepsen.command;

import io.raftkv.jepsen.history.TextFile;
import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.node.internal.NodeTestGenerator;
import io.raftkv.jepsen.run.Conditions;
import io.raftkv.jepsen.run.NodeProgram;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.system.internal.SystemDescription;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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

    /** Maelstrom's default number of nodes, and of requests a second. */
    private static final int OF_MAELSTROM = 5;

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
            description =
                    "number of servers, or for a program their names, such as n1,n2 (default: ${DEFAULT-VALUE}; in 'test' of a program 5)")
    private String nodes = "";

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
            description =
                    "operations per second of all clients together (default: ${DEFAULT-VALUE}; for register with --world process 1000; in 'test' of a program 5)")
    private double rate;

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
            description =
                    "determines all random choices (default: ${DEFAULT-VALUE}; in 'test' of a program with faults, a new one each time)")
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
        return first(program, running, nemesis == null ? "none" : nemesis.replace(',', '+'));
    }

    private TestSpec first(@Nullable NodeProgram program, int running, String faults) {
        try {
            boolean isUsual = program == null;
            boolean isOfMaelstrom = !isUsual && isCalledTest();
            int servers =
                    running != 0 ? running : isOfMaelstrom && !isGiven("--nodes") ? OF_MAELSTROM : nodeCount(isUsual);
            if (isUsual && rate != Math.rint(rate)) {
                throw new IllegalArgumentException(
                        "--rate is " + rate + ", but must be a whole number, except with --node");
            }
            int wholeRate = isOfMaelstrom && !isGiven("--rate")
                    ? OF_MAELSTROM
                    : !isUsual && rate == 0 ? 1 : (int) Math.ceil(rate);
            return new TestSpec(
                    workload,
                    faults,
                    servers,
                    isOfMaelstrom && !isGiven("--clients")
                            ? servers
                            : Math.max(
                                    Quantities.clients(clients, servers),
                                    isUsual || isGiven("--clients") ? 0 : servers),
                    wholeRate,
                    isGiven("--time-limit")
                            ? Duration.ofSeconds(timeLimit)
                            : isUsual || isGiven("--time") ? time : TIME_OF_PROGRAMS,
                    isOfMaelstrom && nemesis != null && !isGiven("--seed")
                            ? ThreadLocalRandom.current().nextLong(1, 1_000_000)
                            : seed,
                    Conditions.parse(conditions),
                    program);
        } catch (IllegalArgumentException wrong) {
            throw badUsage(wrong.getMessage());
        }
    }

    /** A test of a described system, with what the flags say in place of its own values. */
    TestSpec changed(TestSpec usual, SystemDescription system) {
        String faults = nemesis != null ? system.qualified(nemesis) : schedule != null ? "none" : usual.nemesis();
        TestSpec given = first(usual.program(), 0, faults);
        int servers = isGiven("--nodes") ? given.nodes() : usual.nodes();
        return new TestSpec(
                isGiven("--workload") ? workload : usual.workload(),
                faults,
                servers,
                isGiven("--clients") ? Quantities.clients(clients, servers) : usual.clients() / usual.nodes() * servers,
                isGiven("--rate") ? given.rate() : usual.rate(),
                isGiven("--time") || isGiven("--time-limit") ? given.time() : system.lengthOf(faults, servers),
                usual.seed(),
                usual.conditions(),
                usual.program());
    }

    /** Under this name, the defaults for programs are Maelstrom's. */
    private boolean isCalledTest() {
        return spec.commandLine().getParseResult().originalArgs().stream()
                .filter(word -> word.equals("run") || word.equals("test"))
                .findFirst()
                .equals(Optional.of("test"));
    }

    private int nodeCount(boolean needsNumber) {
        if (nodes.matches("-?\\d{1,9}")) {
            return Integer.parseInt(nodes);
        }
        List<String> names = List.of(nodes.split("\\s*,\\s*", -1));
        int first = firstNamedNode().orElse(-1);
        if (needsNumber
                || first < 0
                || !IntStream.range(0, names.size()).allMatch(i -> names.get(i).equals("n" + (first + i)))) {
            throw new IllegalArgumentException("--nodes is '" + nodes
                    + "', but must be a number, or for a program names in order from n0 or n1, such as n1,n2");
        }
        return names.size();
    }

    /** The number in the first name of {@code --nodes}, if that flag gives names. */
    OptionalInt firstNamedNode() {
        return nodes.matches("n[01](\\s*,.*)?") ? OptionalInt.of(nodes.charAt(1) - '0') : OptionalInt.empty();
    }

    /** The part of the next whole rate that {@code --rate} asks for. */
    double rateShare() {
        return rate > 0 ? rate / Math.ceil(rate) : 0;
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
            faults.steps().stream()
                    .filter(step -> step.isAction() && test.program() == null)
                    .findFirst()
                    .ifPresent(step -> {
                        throw new IllegalArgumentException("step '" + step + "' needs --system");
                    });
            faults.requireToFit(test.nodes(), test.clients(), test.time());
            return faults;
        } catch (IllegalArgumentException wrong) {
            throw badUsage("--schedule " + schedule + ": " + wrong.getMessage());
        } catch (IOException unreadable) {
            throw badUsage("--schedule " + SavedRuns.reason(schedule.toString(), unreadable));
        }
    }

    /** What a search may draw for a program, because no flag sets it. */
    Set<NodeTestGenerator.Part> drawnParts() {
        return Stream.of(NodeTestGenerator.Part.values())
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
