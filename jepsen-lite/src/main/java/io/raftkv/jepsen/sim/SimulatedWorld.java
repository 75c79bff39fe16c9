package io.raftkv.jepsen.sim;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.report.ReplayableWorld;
import io.raftkv.jepsen.report.Retelling;
import io.raftkv.jepsen.run.Conditions;
import io.raftkv.jepsen.run.Examination;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.Runner;
import io.raftkv.jepsen.run.SavedRun;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.TestResult.Finding;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.workload.Attempt;
import io.raftkv.jepsen.workload.KeyVersions;
import io.raftkv.jepsen.workload.KeyspacesWorkload;
import io.raftkv.jepsen.workload.Store;
import io.raftkv.jepsen.workload.Workloads;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.node.StateMachine;
import io.raftkv.raft.sim.CrashDrill;
import io.raftkv.raft.sim.Trace;
import io.raftkv.server.state.KvResult;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.state.StoreLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Runs one test of key-value servers in a simulation. The plan determines everything that happens, so the same plan
 * gives the same history, event by event.
 */
public final class SimulatedWorld {

    /** A drill takes as long as ten runs, and differs little from seed to seed. */
    private static final int SEEDS_PER_CRASH_DRILL = 100;

    private static final int SEEDS_PER_CLIENT_DRILL = 20;

    private SimulatedWorld() {}

    private static Build configured(Build build, RunSettings settings) {
        return new Build() {
            @Override
            public RaftNodeConfig configure(RaftNodeConfig usual) {
                return build.configure(settings.servers().apply(usual));
            }

            @Override
            public StoreLimits storeLimits() {
                return settings.stores();
            }

            @Override
            public StateMachine<KvResult> stateMachine(StateMachine<KvResult> usual, MvccStore store) {
                return build.stateMachine(usual, store);
            }

            @Override
            public Store frontEnd(Store usual, MvccStore store) {
                return build.frontEnd(usual, store);
            }
        };
    }

    /** Runs a test with the random faults of its seed. */
    public static TestResult run(TestSpec spec) {
        return run(Plan.of(spec), Build.CORRECT);
    }

    /**
     * Runs a test.
     *
     * @param schedule the faults, in place of the random ones of the seed
     * @param build of the servers
     */
    public static TestResult run(TestSpec spec, Schedule schedule, Build build) {
        return run(Plan.of(spec, schedule), build);
    }

    /** Runs a plan exactly, with a build of the servers. */
    public static TestResult run(Plan plan, Build build) {
        return Runner.run(of(plan, build));
    }

    /** The world for one run of a plan. */
    public static ReplayableWorld of(Plan plan, Build build) {
        return new OneRun(plan, build, SimulatedRun.usualTrace());
    }

    /** Returns what the servers did during a plan, by running it again. */
    public static Retelling retelling(Plan plan, Build build) {
        return new RepeatedRun(
                trace -> {
                    var unused = Runner.run(new OneRun(plan, build, trace));
                },
                (explanation, time) ->
                        new OneRun(plan, build, SimulatedRun.usualTrace()).versionsAt(time, explanation));
    }

    private record OneRun(Plan plan, Build build, SimulatedRun<Attempt> run) implements ReplayableWorld {

        OneRun(Plan plan, Build build, Trace trace) {
            this(
                    plan,
                    build,
                    SimulatedRun.ofKeyValueServers(
                            plan.spec().seed(),
                            plan.spec().nodes(),
                            configured(build, RunSettings.of(plan)),
                            Workloads.create(plan.spec().workload()),
                            trace));
            run.watchAnswers();
            run.setSettings(RunSettings.of(plan));
        }

        @Override
        public String name() {
            return SavedRun.SIMULATION;
        }

        @Override
        public boolean attempt(Runnable steps, List<Finding> findings) {
            findings.addAll(SimulatedRun.findings(none -> steps.run()));
            return true;
        }

        @Override
        public void runClientsAndFaults() {
            TestSpec spec = plan.spec();
            run.schedule(plan.schedule());
            run.startClients(spec.clients(), spec.rate(), plan.operations());
            run.endClientsAt(spec.time());
            run.pass(spec.time());
        }

        @Override
        public void heal() {
            run.endClientsAndFaults();
        }

        @Override
        public void checkRecovery(List<Finding> found) {
            Verdict recovery = run.checkRecovery();
            if (!hasKeyspaces()) { // it knows only the first keyspace's majority
                found.add(new Finding("answers", run.answered()));
            }
            recovery = drilled(recovery, Drills::run);
            int place = found.size();
            found.add(new Finding("recovery", recovery));
            Verdict state = run.sameState();
            found.add(new Finding("same state", state));
            if (state instanceof Verdict.Valid) {
                found.set(place, new Finding("recovery", drilled(recovery, Drills::runLast)));
            }
        }

        @Override
        public History history() {
            return run.history();
        }

        @Override
        public boolean hasStruck(String nemesis) {
            return run.hasStruck(nemesis);
        }

        @Override
        public long idleClients() {
            return run.idleClients();
        }

        @Override
        public void judge(Verdict tested, List<Finding> findings) {
            Verdict served = hasKeyspaces()
                    ? KeyspacesWorkload.served(history(), plan.spec().time())
                    : tested;
            findings.add(new Finding("test", Examination.both(tested, served)));
            run.tally().ifPresent(tally -> findings.add(tally.finding()));
            findings.add(run.checked());
            crashDrill().ifPresent(findings::add);
            if (isDrilled(SEEDS_PER_CLIENT_DRILL, 3)) {
                findings.add(new Finding(
                        "client library", ClientDrill.run(plan.spec().seed(), build)));
            }
            if (isDrilled(SEEDS_PER_CRASH_DRILL, 4)) {
                findings.add(new Finding("RocksDB", RocksDrill.run(plan.spec().seed())));
            }
        }

        @Override
        public Retelling retelling() {
            return SimulatedWorld.retelling(plan, build);
        }

        @Override
        public String whyHistoriesDiffer() {
            return "the code or the file has changed";
        }

        /** Only some tests with random conditions have the drills that bring servers of their own. */
        private boolean isDrilled(int seeds, int turn) {
            return plan.spec().conditions() == Conditions.DRAWN
                    && Math.floorMod(plan.spec().seed(), seeds) == turn;
        }

        private Optional<Finding> crashDrill() {
            long seed = plan.spec().seed();
            if (!isDrilled(SEEDS_PER_CRASH_DRILL, 2)) {
                return Optional.empty();
            }
            var result = CrashDrill.run(seed, /* isHosted= */ Math.floorDiv(seed, SEEDS_PER_CRASH_DRILL) % 2 == 0);
            return Optional.of(new Finding(
                    "crash points",
                    result.failure() == null
                            ? new Verdict.Valid(result.restarts()
                                    + " restarts after crashes between two disk operations lost nothing")
                            : new Verdict.Invalid(result.failure())));
        }

        private boolean hasKeyspaces() {
            return plan.spec().workload().equals(KeyspacesWorkload.NAME);
        }

        private KeyVersions versionsAt(long time, String explanation) {
            var seen = new ArrayList<KeyVersions>();
            run.at(time, () -> seen.add(run.versionsOfKeyIn(explanation)));
            var unused = Runner.run(this);
            return seen.isEmpty() ? run.versionsOfKeyIn(explanation) : seen.getFirst();
        }

        /** The verdict on the recovery after some drills, which only a cluster that has recovered gets. */
        private Verdict drilled(Verdict recovery, Function<Drills, Optional<Verdict>> drills) {
            return recovery instanceof Verdict.Valid
                    ? run.drills().flatMap(drills).orElse(recovery)
                    : recovery;
        }
    }
}
