package io.raftkv.jepsen.command;

import io.raftkv.jepsen.campaign.Campaign;
import io.raftkv.jepsen.campaign.Coverage;
import io.raftkv.jepsen.campaign.RunReport;
import io.raftkv.jepsen.campaign.Worlds;
import io.raftkv.jepsen.checker.Conclusion;
import io.raftkv.jepsen.os.TempDirectory;
import io.raftkv.jepsen.process.ProcessOptions;
import io.raftkv.jepsen.process.ProcessWorld;
import io.raftkv.jepsen.process.internal.ProcessTestGenerator;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.run.internal.Extension;
import io.raftkv.jepsen.run.internal.Extension.Occasion;
import io.raftkv.jepsen.run.internal.TestGenerator;
import io.raftkv.jepsen.workload.Workloads;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Servers with etcd's API, simulated or as processes: {@code run} without another {@link Mode}. */
record EtcdMode(RunCommand run) implements Mode {

    private static final Duration USUAL_SEARCH = Duration.ofMinutes(10);

    /** Under faults, clients spend most of their time in timeouts, so they hurry in between. Other workloads take longer to check. */
    private static final int RATE_OF_REAL_REGISTERS = 1_000;

    private static final Duration USUAL_PROCESS_RUN = Duration.ofSeconds(30);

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
    private static final List<String> NARROWING = List.of("--world", "--workload", "--nemesis", "--nodes");

    @Override
    public Conclusion test() throws IOException, InterruptedException {
        for (String name : run.checks) {
            if ((run.validated(() -> run.extension.check(name)).occasion() == Occasion.PROCESSES)
                    != run.world.equals(RunCommand.PROCESSES)) {
                throw run.badUsage("--checks " + name + ": not with --world " + run.world);
            }
        }
        boolean isSearch = run.isSearch(OF_ONE_TEST, List.of());
        try (var temp = isSearch || run.shrinks ? TempDirectory.open() : null) {
            // With several runs, a later one must not replace the logs in the report.
            run.serverLogs = temp != null
                    ? temp.path().resolve(RunReport.LOGS)
                    : run.report == null ? null : run.report.resolve(RunReport.LOGS);
            ProcessOptions options = run.validated(() -> run.processFlags.options(run.serverLogs));
            return isSearch
                    ? search(options)
                    : run.runEach(
                            options.program().name(),
                            firstTest(),
                            run.world.equals(RunCommand.PROCESSES) ? processes(options) : SavedRuns::worldOf);
        }
    }

    private TestSpec firstTest() {
        TestSpec test = run.flags.first(null, run.processFlags.howManyRun());
        return run.world.equals(RunCommand.PROCESSES) && test.workload().equals("register") && !run.isGiven("--rate")
                ? test.clients(test.clients(), RATE_OF_REAL_REGISTERS)
                : test;
    }

    private List<String> findingsOf(Occasion occasion) {
        return run.extension.checks().stream()
                .filter(check -> check.occasion() == occasion)
                .map(Extension.Check::finding)
                .toList();
    }

    private Conclusion search(ProcessOptions options) throws IOException, InterruptedException {
        for (String flag : OF_ONE_TEST) {
            if (run.isGiven(flag) && !NARROWING.contains(flag)) {
                throw run.badUsage(
                        flag + " describes one test, but " + (run.within == null ? "--require-plan" : "--within")
                                + " chooses another one for each seed; omit one of them");
            }
        }
        if (run.processFlags.howManyRun() > 0) {
            throw run.badUsage("--endpoints allows one test, because each test needs a new store; omit --within");
        }
        String workload = run.isGiven("--workload") ? run.flags.workload() : null;
        int servers = run.isGiven("--nodes") ? run.flags.first(null, 0).nodes() : 0;
        TestGenerator draw = run.validated(() -> new TestGenerator(workload, run.flags.nemesis(), servers));
        String title = options.program().name();
        if (run.world.equals(RunCommand.PROCESSES)) {
            if (!run.checks.isEmpty() || servers > 0) {
                throw run.badUsage((servers > 0 ? "--nodes" : "--checks")
                        + " with --world process describes one test; omit --within");
            }
            var real = ProcessTestGenerator.of(options, workload, run.flags.nemesis());
            Coverage plan = Coverage.ofRetried(real.kinds()).workloads(real.workloads());
            Campaign campaign = run.searchOf(title, run.flags.seed(), run.within, plan);
            campaign.announce("plan: " + String.join(", ", real.workloads()) + " under "
                    + String.join(", ", real.faults()) + "; that takes about "
                    + USUAL_PROCESS_RUN.multipliedBy(real.runsForAll()).toSeconds() + " s");
            return campaign.search(
                    quiet(processes(options)),
                    seed -> plan.faultToRetry()
                            .map(fault -> real.retry(fault, seed))
                            .orElseGet(() -> real.preferring(plan.untriedFaults(), seed)),
                    1);
        }
        Coverage plan = Coverage.ofRandom(draw.kinds())
                .workloads(draw.workloads())
                .checks(findingsOf(Occasion.SOME_SIMULATIONS));
        Duration time = run.within == null ? USUAL_SEARCH : run.within;
        Campaign campaign = run.searchOf(title, run.flags.seed(), time, plan);
        campaign.announce("plan: random tests of raft-kv for " + time.toSeconds()
                + " s, or until one finds a violation; --within sets the time");
        campaign.announce("  simulation: whole clusters under random faults, with a simulated network, disk and clock");
        try (var worker = run.extension.newSequenceRunner().orElse(null)) {
            if (worker != null && NARROWING.stream().noneMatch(run::isGiven)) {
                plan.workloads(run.workloadsOf(run.extension.sequencesOfSearch()));
                addSequences(campaign, worker);
            }
            // Add runs with real processes, unless the user has chosen something that may be impossible with them.
            if (!run.isGiven("--world")
                    && !run.isGiven("--nemesis")
                    && servers == 0
                    && (workload == null || !Workloads.create(workload).isOnlySimulated())) {
                campaign.announce(
                        "  real processes: the same tests with servers on loopback, if the search lasts a minute or more");
                campaign.interleave(ProcessTestGenerator.besideSimulation(workload), quiet(processes(options)));
                plan.checks(draw.workloads().contains("store") ? findingsOf(Occasion.PROCESSES) : List.of());
            }
            return campaign.search(SavedRuns::worldOf, seed -> draw.test(seed).checks(run.checks), RunCommand.CORES);
        }
    }

    private void addSequences(Campaign campaign, Extension.SequenceRunner worker) {
        String obstacle = worker.prepare();
        if (!obstacle.isEmpty()) {
            campaign.announce("this search tests less, because " + obstacle);
            return;
        }
        campaign.announce(
                "  sequences: random steps of clients and operators, such as a restore, against real servers in virtual time");
        // Most kinds need two seeds for their variants. A single thread must also simulate meanwhile.
        int turnsWithoutPause = RunCommand.CORES == 1
                ? 0
                : 2 * run.extension.sequencesOfSearch().size();
        campaign.interleave(
                run.extension.sequencesInTurn(run.extension.sequencesOfSearch(), run.flags.seed()),
                turnsWithoutPause,
                quiet(worker::open));
    }

    private static Worlds processes(ProcessOptions options) {
        return (plan, progress) -> ProcessWorld.of(plan, options, progress, false);
    }

    private static Worlds quiet(Worlds worlds) {
        return (plan, progress) -> worlds.open(plan, line -> {});
    }
}
