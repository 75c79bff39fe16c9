package io.raftkv.jepsen.command;

import io.raftkv.jepsen.node.NodeDraw;
import io.raftkv.jepsen.node.NodeResult;
import io.raftkv.jepsen.node.NodeWorkloads;
import io.raftkv.jepsen.node.NodeWorld;
import io.raftkv.jepsen.process.ProcessDraw;
import io.raftkv.jepsen.process.ProcessOptions;
import io.raftkv.jepsen.process.ProcessOptions.NetworkKind;
import io.raftkv.jepsen.process.ProcessWorld;
import io.raftkv.jepsen.report.CiReport;
import io.raftkv.jepsen.report.ReplayableWorld;
import io.raftkv.jepsen.run.Draw;
import io.raftkv.jepsen.run.NodeProgram;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.SavedRun;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.run.World;
import io.raftkv.jepsen.sim.Build;
import io.raftkv.jepsen.sim.SimulatedWorld;
import io.raftkv.jepsen.system.SystemDescription;
import io.raftkv.jepsen.system.SystemFile;
import io.raftkv.jepsen.system.SystemWorld;
import io.raftkv.jepsen.workload.Workloads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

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
            "  jepsen-lite run --within 1h --world process --target etcd",
            "  jepsen-lite run --workload register --nemesis partition-half+kill --runs 100",
            "  jepsen-lite run --system system.yaml --within 10m --report report",
            "  jepsen-lite run --node ./my-node --workload lin-kv --within 10m",
            "  jepsen-lite test -w broadcast --bin ./my-node --node-count 5 --time-limit 20 --nemesis partition"
        })
final class RunCommand extends Subcommand {

    private static final String SIMULATION = SavedRun.SIMULATION;
    private static final String PROCESSES = "process";
    private static final Duration USUAL_SEARCH = Duration.ofMinutes(10);
    private static final Duration SEARCH_OF_SYSTEM = Duration.ofMinutes(2);
    private static final Duration TO_SHRINK = Duration.ofMinutes(3);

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

    private static final List<String> NOT_FOR_SYSTEMS =
            List.of("--world", "--conditions", "--node", "--target", "--command", "--endpoints", "--clocks");

    /** They only restrict a search. */
    private static final List<String> NARROWING = List.of("--world", "--workload", "--nemesis");

    @Option(
            names = "--world",
            defaultValue = SIMULATION,
            paramLabel = "WORLD",
            description = "sim: complete servers in a simulation; process: server processes (default: ${DEFAULT-VALUE};"
                    + " a search uses both)")
    private String world = SIMULATION;

    @Option(
            names = {"--runs", "--test-count"},
            defaultValue = "1",
            paramLabel = "N",
            description = "number of runs, with this seed and the following ones (default: ${DEFAULT-VALUE})")
    private int runs;

    @Option(
            names = "--within",
            paramLabel = "TIME",
            description =
                    "search: run another random test for each seed, on all cores, until a violation is found or this"
                            + " time has passed. --world, --workload and --nemesis narrow it down, and --seed is the first"
                            + " one; other descriptions of a test are refused, except with --node (default without any"
                            + " other flag: 10m)")
    private @Nullable Duration within;

    @Option(
            names = "--report",
            paramLabel = "DIR",
            description =
                    "directory for the page, the history, the faults and run.json of the last run; a search writes"
                            + " them only for a violation")
    private @Nullable Path report;

    @Option(
            names = "--system",
            paramLabel = "FILE",
            description =
                    "test the real servers that this YAML file describes; init writes an example. Without other flags, a search of 2m")
    private @Nullable Path system;

    @Option(
            names = "--no-shrink",
            description = "with --system: after a search has found a violation, do not look for a shorter schedule")
    private boolean skipsShrinking;

    @Mixin
    private final TestFlags flags = new TestFlags();

    @Mixin
    private final ProcessFlags processFlags = new ProcessFlags();

    @Mixin
    private final NodeFlags nodeFlags = new NodeFlags();

    @Override
    @SuppressWarnings("try") // the lock is only held
    public Integer call() throws IOException, InterruptedException {
        if (!world.equals(SIMULATION) && !world.equals(PROCESSES)) {
            throw badUsage("there is no world '" + world + "', only sim, process");
        }
        if (world.equals(PROCESSES) && isGiven("--conditions")) {
            throw badUsage("--conditions: only for --world sim");
        }
        if (world.equals(SIMULATION) && system == null && !processFlags.text().isEmpty()) {
            throw badUsage(processFlags.text().strip() + ": only for --world process");
        }
        try (var unused = report == null ? null : reserve(report)) {
            if (system == null) {
                warnOfEarlier(CiReport.JUNIT_FILE, "; only --system writes it");
            }
            warnOfEarlier(SystemSearch.SHRUNK, ", until a shrink replaces it");
            warnOfEarlier(SystemSearch.UNCONFIRMED, ", until a search replaces it");
            warnOfEarlier(SystemSearch.ERROR_LOGS, ", until another error replaces it");
            return runTests();
        }
    }

    private void warnOfEarlier(String name, String more) {
        if (report != null && Files.exists(report.resolve(name))) {
            err().println(report.resolve(name) + " is from an earlier run" + more);
        }
    }

    private int runTests() throws IOException, InterruptedException {
        if (system != null && report != null) {
            // From here on, no error may leave the verdict of an earlier command for CI to find.
            new CiReport(system.toString()).unfinished().writeTo(report);
        }
        if (runs < 1) {
            throw badUsage("--runs is " + runs + ", but must be at least 1: nothing would be tested");
        }
        flags.requireOneSourceOfFaults();
        if (system != null) {
            return test(system);
        } else if (skipsShrinking) {
            throw badUsage("--no-shrink: only with --system");
        }
        NodeProgram program = program();
        if (program != null) {
            return test(program);
        }
        if (within != null || OF_ONE_TEST.stream().noneMatch(this::isGiven)) {
            return search(within == null ? USUAL_SEARCH : within);
        }
        return runEach(flags.first(null, processFlags.howManyRun()), this::worldOf);
    }

    /** Runs a test for successive seeds until one is not good, and returns the exit code. */
    private int runEach(TestSpec first, Function<Plan, World> worlds) throws IOException {
        RunReport files = reportOfRun();
        for (int run = 1; ; run++) {
            TestSpec test = first.seed(first.seed() + run - 1);
            long begin = System.nanoTime();
            World where = worlds.apply(Plan.of(test, flags.scheduleOf(test)));
            TestResult result = files.run(where);
            if (nodeFlags.printsMessages()
                    && where instanceof ReplayableWorld done
                    && done.retelling() instanceof NodeResult nodes) {
                nodes.messageLines().forEach(out()::println);
            }
            new Outcome(result).printSummary(out(), (System.nanoTime() - begin) / 1e9);
            if (run == runs && result.isGood() && test.program() != null) {
                result.findings()
                        .forEach(finding -> out().println("good: " + finding.check() + ": "
                                + finding.verdict().explanation()));
            }
            if (run == runs || !result.isGood()) {
                return files.conclude(where, result);
            }
        }
    }

    private @Nullable NodeProgram program() {
        NodeProgram program;
        try {
            program = nodeFlags.program(command().getParseResult().originalArgs(), flags);
        } catch (IllegalArgumentException wrong) {
            throw badUsage(String.valueOf(wrong.getMessage()));
        }
        for (String flag : program == null ? NodeFlags.NEED_A_PROGRAM : List.of("--world")) {
            if (isGiven(flag)) {
                throw badUsage(flag + (program == null ? ": only with --node" : ": not with --node"));
            }
        }
        if (program == null && NodeWorkloads.descriptions().containsKey(flags.workload())) {
            throw badUsage("the workload " + flags.workload() + " is for programs; name yours with --node or --bin");
        }
        return program;
    }

    private int test(NodeProgram program) throws IOException, InterruptedException {
        if (!isGiven("--workload")) {
            throw badUsage("--node needs --workload: one of "
                    + String.join(", ", NodeWorkloads.descriptions().keySet()));
        }
        if (within != null && (flags.schedule() != null || isGiven("--runs") || isGiven("--conditions"))) {
            throw badUsage(
                    "--within chooses random faults for each run; omit it, or --schedule, --runs and --conditions");
        }
        TestSpec first = flags.first(program, 0);
        try {
            NodeWorld.check(Plan.of(first, flags.scheduleOf(first)));
        } catch (IllegalArgumentException wrong) {
            throw badUsage(String.valueOf(wrong.getMessage()));
        }
        return within == null
                ? runEach(first, plan -> NodeWorld.of(err()::println).open(plan, () -> false))
                : new SearchRun(reportOfRun(), first.seed(), within)
                        .searchPrograms(new NodeDraw(first, flags.drawnParts()));
    }

    private int test(Path file) throws IOException {
        for (String flag : Stream.concat(NOT_FOR_SYSTEMS.stream(), NodeFlags.NEED_A_PROGRAM.stream())
                .toList()) {
            if (isGiven(flag)) {
                throw badUsage(flag + ": not with --system");
            }
        }
        if (!command().getParseResult().matchedPositionals().isEmpty()) {
            throw badUsage("--system takes one file, and no further arguments");
        }
        SystemDescription description = validated(() -> SystemFile.read(file));
        var network = isGiven("--network") ? validated(processFlags::networkKind) : null;
        var systemWorld = SystemWorld.of(description, network, null, err()::println);
        String networkFlag = network == NetworkKind.PROXY ? " --network proxy" : "";
        var search = new SystemSearch(
                systemWorld, new RunReport(out(), err(), flags.schedule(), networkFlag, report, false));
        if (within != null && (flags.schedule() != null || isGiven("--runs"))) {
            throw badUsage("--within chooses random faults for each run; omit it, or --schedule and --runs");
        }
        if (within != null
                || Stream.of("--nemesis", "--schedule", "--runs", "--time", "--time-limit")
                        .noneMatch(this::isGiven)) {
            if (!isGiven("--nemesis")) {
                systemWorld.requirePossibleFaults();
            }
            long end = System.nanoTime() + (within == null ? SEARCH_OF_SYSTEM : within).toNanos();
            return search.search(
                    seed -> flags.changed(systemWorld.draw(seed)),
                    flags.seed(),
                    () -> System.nanoTime() - end < 0,
                    skipsShrinking ? null : TO_SHRINK);
        }
        if (runs > 1 && !isGiven("--nemesis") && flags.schedule() == null) {
            systemWorld.requirePossibleFaults();
        }
        return search.runEach(LongStream.range(0, runs)
                .mapToObj(run -> flags.changed(systemWorld.draw(flags.seed() + run)))
                .map(test -> Plan.of(test, flags.scheduleOf(test)))
                .toList());
    }

    private boolean isGiven(String flag) {
        return command().getParseResult().hasMatchedOption(flag);
    }

    private int search(Duration time) throws IOException, InterruptedException {
        for (String flag : OF_ONE_TEST) {
            if (isGiven(flag) && !NARROWING.contains(flag)) {
                throw badUsage(
                        flag + " describes one test, but --within chooses another one for each seed; omit one of them");
            }
        }
        if (processFlags.howManyRun() > 0) {
            throw badUsage("--endpoints allows one test, because each test needs a new store; omit --within");
        }
        String workload = isGiven("--workload") ? flags.workload() : null;
        Draw draw = validated(() -> new Draw(workload, flags.nemesis()));
        var run = new SearchRun(reportOfRun(), flags.seed(), time);
        ProcessOptions options = processOptions(reportOfRun().logsOfSearch());
        if (world.equals(PROCESSES)) {
            return run.searchProcesses(ProcessDraw.of(options, workload, flags.nemesis()), options);
        }
        // The faults or the workload that the user has chosen may be impossible with processes.
        return isGiven("--world")
                        || isGiven("--nemesis")
                        || (workload != null && Workloads.create(workload).isOnlySimulated())
                ? run.searchSimulation(draw)
                : run.searchBothWorlds(draw, options);
    }

    private ProcessOptions processOptions(@Nullable Path logs) {
        return validated(() -> processFlags.options(logs));
    }

    private RunReport reportOfRun() {
        return new RunReport(out(), err(), flags.schedule(), processFlags.text(), report, nodeFlags.printsLogs());
    }

    private World worldOf(Plan plan) {
        Consumer<String> progress = line -> {
            err().println("seed " + plan.spec().seed() + ": " + line);
            err().flush();
        };
        return world.equals(SIMULATION)
                ? SimulatedWorld.of(plan, Build.CORRECT)
                : ProcessWorld.of(plan, processOptions(reportOfRun().logs()), progress, false);
    }
}
