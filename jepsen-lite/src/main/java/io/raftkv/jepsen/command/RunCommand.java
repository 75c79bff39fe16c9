package io.raftkv.jepsen.command;

import io.raftkv.jepsen.history.TextFile;
import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.node.NodeDraw;
import io.raftkv.jepsen.node.NodeWorkloads;
import io.raftkv.jepsen.node.NodeWorld;
import io.raftkv.jepsen.process.ProcessOptions;
import io.raftkv.jepsen.process.ProcessWorld;
import io.raftkv.jepsen.run.Conditions;
import io.raftkv.jepsen.run.Draw;
import io.raftkv.jepsen.run.NodeProgram;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.SavedRun;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.sim.Build;
import io.raftkv.jepsen.sim.SimulatedWorld;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code jepsen-lite run}: runs one test for each seed until all are done or one fails. */
@Command(
        name = "run",
        aliases = "test",
        description =
                "Runs workloads under faults and checks that the store keeps its promises. Without a description of"
                        + " the test, each run is another one, until a violation is found or ten minutes have passed.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  jepsen-lite run",
            "  jepsen-lite run --within 1h --nemesis membership+kill",
            "  jepsen-lite run --workload register --nemesis partition-half+kill --runs 100",
            "  jepsen-lite run --node ./my-node --workload lin-kv --within 10m",
            "  jepsen-lite test -w broadcast --bin ./my-node --node-count 5 --time-limit 20 --nemesis partition"
        })
final class RunCommand implements Callable<Integer> {

    private static final String SIMULATION = SavedRun.SIMULATION;
    private static final String PROCESSES = "process";
    private static final Duration USUAL_SEARCH = Duration.ofMinutes(10);

    /** With one of these flags and without --within, there is one test, which they describe. */
    private static final List<String> OF_ONE_TEST = List.of(
            "--world",
            "--workload",
            "--nemesis",
            "--schedule",
            "--nodes",
            "--clients",
            "--rate",
            "--time",
            "--time-limit",
            "--runs",
            "--conditions");

    /** They only restrict a search. */
    private static final List<String> NARROWING = List.of("--workload", "--nemesis");

    private final PrintWriter out;
    private final PrintWriter err;

    @Spec
    private @Nullable CommandSpec spec;

    @Option(
            names = "--world",
            defaultValue = SIMULATION,
            paramLabel = "WORLD",
            description =
                    "sim: complete servers in a simulation; process: server processes (default: ${DEFAULT-VALUE})")
    private String world = SIMULATION;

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
            names = {"--runs", "--test-count"},
            defaultValue = "1",
            paramLabel = "N",
            description = "number of runs, with this seed and the following ones (default: ${DEFAULT-VALUE})")
    private int runs;

    @Option(
            names = "--conditions",
            defaultValue = "usual",
            paramLabel = "WHICH",
            description =
                    "usual; or drawn: the seed also determines the limits and timers of the servers, the habits of the"
                            + " clients and the pace of the faults (default: ${DEFAULT-VALUE})")
    private String conditions = "";

    @Option(
            names = "--within",
            paramLabel = "TIME",
            description =
                    "search: draw another test for each seed, on all processors, until a violation is found or this time"
                            + " has passed. --workload and --nemesis narrow it down, and --seed is the first one; other"
                            + " descriptions of a test are refused, except with --node (default without any other flag: 10m)")
    private @Nullable Duration within;

    @Option(
            names = "--report",
            paramLabel = "DIR",
            description =
                    "directory for the page, the history, the faults and run.json of the last run; a search writes"
                            + " them only for a violation")
    private @Nullable Path report;

    @Mixin
    private final ProcessFlags processFlags = new ProcessFlags();

    @Mixin
    private final NodeFlags nodeFlags = new NodeFlags();

    RunCommand(PrintWriter out, PrintWriter err) {
        this.out = out;
        this.err = err;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!world.equals(SIMULATION) && !world.equals(PROCESSES)) {
            throw badUsage("there is no world '" + world + "', only sim, process");
        }
        if (world.equals(PROCESSES) && isGiven("--conditions")) {
            throw badUsage("--conditions: only for --world sim");
        }
        if (world.equals(SIMULATION) && !processFlags.text().isEmpty()) {
            throw badUsage(processFlags.text().strip() + ": only for --world process");
        }
        if (report != null) {
            prepare(report);
        }
        if (runs < 1) {
            throw badUsage("--runs is " + runs + ", but must be at least 1: nothing would be tested");
        }
        if (nemesis != null && schedule != null) {
            throw badUsage("--nemesis and --schedule exclude each other: faults are either random, as with --nemesis "
                    + nemesis + ", or those of " + schedule);
        }
        NodeProgram program = program();
        if (program != null) {
            return test(program);
        }
        if (within != null || OF_ONE_TEST.stream().noneMatch(this::isGiven)) {
            return search(within == null ? USUAL_SEARCH : within);
        }
        RunReport files = reportOfRun();
        TestSpec first = specOf(null);
        for (int run = 0; run < runs; run++) {
            TestSpec test = first.seed(seed + run);
            long begin = System.nanoTime();
            TestResult result = runInItsWorld(test);
            double seconds = (System.nanoTime() - begin) / 1e9;
            var outcome = new Outcome(result);
            outcome.printSummary(out, seconds);
            boolean isLast = run == runs - 1 || !result.isGood();
            if (isLast) {
                files.write(result);
            }
            if (!result.isGood()) {
                outcome.explain(out);
                files.sayHowToRepeat(result);
                return outcome.exitCode();
            }
        }
        return JepsenLite.GOOD;
    }

    private @Nullable NodeProgram program() {
        NodeProgram program;
        try {
            program = nodeFlags.program(command().getParseResult().originalArgs());
        } catch (IllegalArgumentException wrong) {
            throw badUsage(wrong.getMessage());
        }
        for (String flag : program == null ? NodeFlags.NEED_A_PROGRAM : List.of("--world")) {
            if (isGiven(flag)) {
                throw badUsage(flag + (program == null ? ": only with --node" : ": not with --node"));
            }
        }
        if (program == null && NodeWorkloads.descriptions().containsKey(workload)) {
            throw badUsage("the workload " + workload + " is for programs; name yours with --node or --bin");
        }
        return program;
    }

    private int test(NodeProgram program) throws IOException, InterruptedException {
        if (!isGiven("--workload")) {
            throw badUsage("--node needs --workload: one of "
                    + String.join(", ", NodeWorkloads.descriptions().keySet()));
        }
        if (within != null && (schedule != null || isGiven("--runs") || isGiven("--conditions"))) {
            throw badUsage("--within draws the faults of each run; omit it, or --schedule, --runs and --conditions");
        }
        TestSpec first = specOf(program);
        try {
            NodeWorld.check(Plan.of(first, scheduleOf(first)));
        } catch (IllegalArgumentException wrong) {
            throw badUsage(wrong.getMessage());
        }
        var test =
                new ProgramTest(new RunReport(out, err, SavedRun.NODES, schedule, "", report), nodeFlags.printsLogs());
        return within == null
                ? test.run(first, runs, this::scheduleOf)
                : test.search(new NodeDraw(first, drawnParts()), within);
    }

    private Set<NodeDraw.Part> drawnParts() {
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
        return command().getParseResult().hasMatchedOption(flag);
    }

    private int search(Duration time) throws IOException, InterruptedException {
        for (String flag : OF_ONE_TEST) {
            if (isGiven(flag) && !NARROWING.contains(flag)) {
                throw badUsage(
                        flag + " describes one test, but --within draws another one for each seed; omit one of them");
            }
        }
        Draw draw;
        try {
            draw = new Draw(isGiven("--workload") ? workload : null, nemesis);
        } catch (IllegalArgumentException wrong) {
            throw badUsage(wrong.getMessage());
        }
        return new SearchRun(out, err, reportOfRun()).search(draw, seed, time);
    }

    private RunReport reportOfRun() {
        return new RunReport(out, err, world, schedule, processFlags.text(), report);
    }

    /** Checks that the report can be written, before a run that may take long. */
    private void prepare(Path directory) {
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw badUsage("--report " + directory + ": cannot create this directory: " + e.getMessage());
        }
        if (!Files.isWritable(directory)) {
            throw badUsage("--report " + directory + ": this directory is not writable");
        }
    }

    private TestResult runInItsWorld(TestSpec test) {
        if (world.equals(SIMULATION)) {
            return SimulatedWorld.run(test, scheduleOf(test), Build.CORRECT);
        }
        ProcessOptions options;
        try {
            options = processFlags.options(reportOfRun().logs());
        } catch (IllegalArgumentException wrong) {
            throw badUsage(wrong.getMessage());
        }
        return ProcessWorld.run(test, scheduleOf(test), options, line -> {
            err.println("seed " + test.seed() + ": " + line);
            err.flush();
        });
    }

    private TestSpec specOf(@Nullable NodeProgram program) {
        try {
            int servers = processFlags.howManyRun() == 0 ? nodes : processFlags.howManyRun();
            boolean isUsual = program == null;
            return new TestSpec(
                    workload,
                    nemesis == null ? "none" : nemesis.replace(',', '+'),
                    servers,
                    Math.max(Quantities.clients(clients, servers), isUsual || isGiven("--clients") ? 0 : servers),
                    rate,
                    isGiven("--time-limit")
                            ? Duration.ofSeconds(timeLimit)
                            : isUsual || isGiven("--time") ? time : ProgramTest.USUAL_TIME,
                    seed,
                    Conditions.parse(conditions),
                    program);
        } catch (IllegalArgumentException wrong) {
            throw badUsage(wrong.getMessage());
        }
    }

    private Schedule scheduleOf(TestSpec test) {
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
            throw badUsage("--schedule " + SavedRuns.reason(schedule, unreadable));
        }
    }

    private ParameterException badUsage(@Nullable String message) {
        return new ParameterException(command(), String.valueOf(message));
    }

    private CommandLine command() {
        if (spec == null) {
            throw new IllegalStateException("picocli sets it");
        }
        return spec.commandLine();
    }
}
