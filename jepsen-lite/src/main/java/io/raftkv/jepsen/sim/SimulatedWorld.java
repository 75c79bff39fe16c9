package io.raftkv.jepsen.sim;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.report.ReplayableWorld;
import io.raftkv.jepsen.report.RunTrace;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.SavedRun;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.TestResult.Finding;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.run.internal.Examination;
import io.raftkv.jepsen.run.internal.Extension;
import io.raftkv.jepsen.run.internal.Runner;
import io.raftkv.jepsen.sim.internal.RepeatedRun;
import io.raftkv.jepsen.sim.internal.RunSettings;
import io.raftkv.jepsen.sim.internal.SimulatedRun;
import io.raftkv.jepsen.sim.internal.SimulatedServers;
import io.raftkv.jepsen.sim.internal.SimulatedStage;
import io.raftkv.jepsen.workload.Attempt;
import io.raftkv.jepsen.workload.KeyVersions;
import io.raftkv.jepsen.workload.Store;
import io.raftkv.jepsen.workload.Workloads;
import io.raftkv.jepsen.workload.internal.KeyspacesWorkload;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.node.StateMachine;
import io.raftkv.raft.sim.Simulation;
import io.raftkv.raft.sim.Trace;
import io.raftkv.server.state.KvResult;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.state.StoreLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/**
 * Runs one test of key-value servers in a simulation. The plan determines everything that happens, so the same plan
 * gives the same history, event by event.
 */
public final class SimulatedWorld {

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
    public static RunTrace runTrace(Plan plan, Build build) {
        return new RepeatedRun(
                trace -> {
                    var _ = Runner.run(new OneRun(plan, build, trace));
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
            findings.addAll(run.findings(none -> steps.run()));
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
            recovery = after(recovery, SimulatedStage.Recovered::new);
            int place = found.size();
            found.add(new Finding("recovery", recovery));
            Verdict state = run.sameState();
            found.add(new Finding("same state", state));
            if (state instanceof Verdict.Valid) {
                found.set(place, new Finding("recovery", after(recovery, SimulatedStage.Compared::new)));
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
            plan.spec().checks().forEach(Extension.installed()::check); // one that is missing must not pass
            findings.addAll(Extension.installed().runChecks(new SimulatedStage.Judged(plan.spec(), build)));
        }

        @Override
        public RunTrace runTrace() {
            return SimulatedWorld.runTrace(plan, build);
        }

        @Override
        public String whyHistoriesDiffer() {
            return "the code or the file has changed";
        }

        private boolean hasKeyspaces() {
            return plan.spec().workload().equals(KeyspacesWorkload.NAME);
        }

        private KeyVersions versionsAt(long time, String explanation) {
            var seen = new ArrayList<KeyVersions>();
            run.at(time, () -> seen.add(run.versionsOfKeyIn(explanation)));
            var _ = Runner.run(this);
            return seen.isEmpty() ? run.versionsOfKeyIn(explanation) : seen.getFirst();
        }

        /** The verdict on the recovery after a scenario, which only a cluster that has recovered gets. */
        private Verdict after(Verdict recovery, BiFunction<Simulation, SimulatedServers, SimulatedStage> stage) {
            return recovery instanceof Verdict.Valid
                    ? run.runScenario((simulation, servers) ->
                                    Extension.installed().runChecks(stage.apply(simulation, servers)).stream()
                                            .map(Finding::verdict)
                                            .findFirst())
                            .orElse(recovery)
                    : recovery;
        }
    }
}
