package io.raftkv.jepsen.command;

import io.raftkv.jepsen.campaign.Campaign;
import io.raftkv.jepsen.campaign.Coverage;
import io.raftkv.jepsen.checker.Conclusion;
import io.raftkv.jepsen.nemesis.Nemeses;
import io.raftkv.jepsen.nemesis.internal.RoleSequences;
import io.raftkv.jepsen.nemesis.internal.SystemNemeses;
import io.raftkv.jepsen.process.ProcessOptions.NetworkKind;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.system.internal.SystemDescription;
import io.raftkv.jepsen.system.internal.SystemFile;
import io.raftkv.jepsen.system.internal.SystemWorld;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;

/** {@code run --system}: the servers that a file describes. */
record SystemMode(RunCommand run, Path file) implements Mode {

    /** The usual time to start the servers of a system, and to read everything back. */
    private static final Duration OVERHEAD_OF_RUN = Duration.ofSeconds(5);

    /** What a run of a search with a time has. */
    private enum Turn {
        PLAN,
        POWER_LOSS,
        ROLES,
        CRASH_POINTS
    }

    /** A slow system gets no further in ten minutes. Power losses have found the most bugs. */
    private static final List<Turn> FIRST_TURNS = List.of(Turn.PLAN, Turn.PLAN, Turn.POWER_LOSS, Turn.ROLES, Turn.PLAN);

    /** Sequences over roles and crash points need many tries. */
    private static final List<Turn> LATER_TURNS =
            List.of(Turn.CRASH_POINTS, Turn.ROLES, Turn.PLAN, Turn.ROLES, Turn.CRASH_POINTS, Turn.ROLES, Turn.PLAN);

    private static final List<String> OF_ONE_TEST =
            List.of("--nemesis", "--schedule", "--runs", "--time", "--time-limit");

    @Override
    public Conclusion test() throws IOException, InterruptedException {
        if (!run.command().getParseResult().matchedPositionals().isEmpty()) {
            throw run.badUsage("--system takes one file, and no further arguments");
        }
        SystemDescription description = run.validated(() -> SystemFile.read(file));
        var network = run.isGiven("--network") ? run.validated(run.processFlags::networkKind) : null;
        var notes = new ArrayList<String>();
        var systemWorld = SystemWorld.of(description, network, null, notes::add);
        if (run.within != null && (run.flags.schedule() != null || run.isGiven("--runs"))) {
            throw run.badUsage("--within chooses random faults for each run; omit it, or --schedule and --runs");
        }
        boolean isSearch = run.isSearch(OF_ONE_TEST, List.of("--schedule", "--runs"));
        if (!SystemWorld.CHECKS.containsAll(run.checks)) {
            throw run.badUsage("--checks: a described system has only " + String.join(", ", SystemWorld.CHECKS));
        }
        boolean choosesFaults = !run.isGiven("--nemesis") && run.flags.schedule() == null;
        TestSpec usual = run.flags.changed(description.test("none", run.flags.seed()), description);
        if (choosesFaults && (isSearch || run.runs > 1)) {
            systemWorld.requirePossibleFaults(usual.nodes());
        }

        List<String> kinds = choosesFaults ? systemWorld.kinds(usual.nodes()) : Nemeses.names(usual.nemesis());
        Coverage plan = Coverage.ofRetried(kinds);
        var campaign = new Campaign(
                file.toString(),
                run.options(run.flags.seed(), run.within, isSearch || run.shrinks),
                plan,
                run.reportOfRun(network == NetworkKind.PROXY ? " --network proxy" : ""));
        notes.forEach(campaign::announce);
        LongFunction<TestSpec> random = seed -> run.flags.changed(systemWorld.draw(seed, usual.nodes()), description);
        if (!isSearch) {
            return campaign.runEach(systemWorld::open, seed -> run.planOf(random.apply(seed)), run.runs);
        } else if (!choosesFaults) {
            return campaign.search(systemWorld::open, seed -> withChecks(random.apply(seed)), 1);
        }
        campaign.announce(describePlan(systemWorld, usual));
        return campaign.search(
                systemWorld::open,
                seed -> {
                    List<String> next = nextKinds(systemWorld, plan, usual.nodes(), seed - run.flags.seed());
                    return withChecks(
                            next.isEmpty()
                                    ? random.apply(seed)
                                    : run.flags.changed(description.test(String.join("+", next), seed), description));
                },
                1);
    }

    /**
     * Only sequences over roles get the check of failovers. It pauses each server before the faults, which can hide their effect: a Redis
     * Sentinel that was paused starts no failover for 30 s.
     */
    private static TestSpec withChecks(TestSpec spec) {
        return List.of(spec.nemesis().split("\\+", -1)).contains(RoleSequences.NAME)
                ? spec.checks(SystemWorld.CHECKS)
                : spec;
    }

    /** Empty for random faults. Without a time, a search has only the runs that its plan needs. */
    private List<String> nextKinds(SystemWorld systemWorld, Coverage plan, int servers, long turn) {
        List<String> owed =
                plan.faultToRetry().map(List::of).orElseGet(() -> systemWorld.nextKinds(plan.untriedFaults(), servers));
        Turn next = turn < FIRST_TURNS.size()
                ? FIRST_TURNS.get((int) turn)
                : LATER_TURNS.get(Math.floorMod(turn - FIRST_TURNS.size(), LATER_TURNS.size()));
        List<String> wanted = switch (run.within == null ? Turn.PLAN : next) {
            case PLAN -> owed;
            case POWER_LOSS -> Nemeses.POWER_LOSSES;
            case ROLES -> systemWorld.withRoles(servers, turn / 2);
            case CRASH_POINTS -> List.of(SystemNemeses.CRASH_POINTS);
        };
        return !wanted.isEmpty() && systemWorld.kinds(servers).containsAll(wanted) ? wanted : owed;
    }

    private String describePlan(SystemWorld systemWorld, TestSpec usual) {
        List<String> planned = systemWorld.runsForAllKinds(usual.nodes());
        int needed = planned.size();
        Duration time = planned.stream()
                .map(faults -> run.flags
                        .changed(usual.nemesis(faults), systemWorld.system())
                        .time()
                        .plus(OVERHEAD_OF_RUN))
                .reduce(Duration.ZERO, Duration::plus);
        var kinds = systemWorld.kinds(usual.nodes());
        var omitted = systemWorld.omittedKinds(usual.nodes());
        return "plan: " + usual.workload() + " under " + (kinds.isEmpty() ? "no faults" : String.join(", ", kinds))
                + "; that takes about "
                + time.toSeconds() + " s in " + needed
                + (needed == 1 ? " run" : " runs") + ", or longer if the servers start slowly"
                + (omitted.isEmpty() ? "" : "\nnot in the plan: " + String.join(", ", omitted));
    }
}
