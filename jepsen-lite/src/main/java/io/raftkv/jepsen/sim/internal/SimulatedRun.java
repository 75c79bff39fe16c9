package io.raftkv.jepsen.sim.internal;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.determinism.SequentialState;
import io.raftkv.jepsen.determinism.Subject;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.jepsen.process.HarnessException;
import io.raftkv.jepsen.run.Operations;
import io.raftkv.jepsen.run.TestResult.Finding;
import io.raftkv.jepsen.run.internal.ActiveFaults;
import io.raftkv.jepsen.run.internal.ClientProcess;
import io.raftkv.jepsen.run.internal.Examination;
import io.raftkv.jepsen.run.internal.KeyspaceTally;
import io.raftkv.jepsen.run.internal.Recorder;
import io.raftkv.jepsen.run.internal.Roles;
import io.raftkv.jepsen.sim.Build;
import io.raftkv.jepsen.sim.invariant.DeposedLeaders;
import io.raftkv.jepsen.sim.invariant.ReadIndexWatch;
import io.raftkv.jepsen.sim.invariant.TookEffect;
import io.raftkv.jepsen.sim.machine.ClientNetwork;
import io.raftkv.jepsen.workload.Attempt;
import io.raftkv.jepsen.workload.Command;
import io.raftkv.jepsen.workload.Generator;
import io.raftkv.jepsen.workload.Invocation;
import io.raftkv.jepsen.workload.KeyVersions;
import io.raftkv.jepsen.workload.internal.KeyspacesWorkload;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.FaultInjector;
import io.raftkv.raft.sim.Link;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.SimulatedCluster.StateMachines;
import io.raftkv.raft.sim.SimulatedNetwork;
import io.raftkv.raft.sim.Simulation;
import io.raftkv.raft.sim.Trace;
import io.raftkv.raft.sim.internal.Guarantees;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Servers, clients and faults in one simulation, controlled step by step: start clients, schedule faults, let time
 * pass, heal everything, and judge the result. For one thread and one run.
 *
 * @param <A> the kind of operation of the clients
 */
public final class SimulatedRun<A extends Invocation> {

    /** Jobs have process numbers like those of the reader at the end, but of rounds that it never reaches. */
    private static final int FIRST_ROUND_OF_JOBS = 1_000;

    private static final int TRACE_CAPACITY = 400;
    private static final Duration MAX_HINT_DELAY = Duration.ofMillis(5);
    private static final Duration POSTPONEMENT = Duration.ofMillis(100);

    private final Simulation simulation;
    private final Servers<A> servers;
    private final Generator<A> generator;
    private final FaultInjector injector;
    private final ActiveFaults active;
    private final Roles roles;
    private final SimulationProbe recovery;
    private final Recorder recorder;
    private final AnswerWatch answers;
    private final AcknowledgedWrites acknowledged = new AcknowledgedWrites();
    private final RandomGenerator hints;
    private final List<SimulatedClient<A>> clients = new ArrayList<>();
    private final ClientNetwork clientNetwork;

    /** For each start of a fault, whether it took effect. */
    private final Map<String, List<BooleanSupplier>> takesEffect = new HashMap<>();

    private final TookEffect effects = new TookEffect();

    private Schedule asked = Schedule.NONE;
    private long clientsEnd = Long.MAX_VALUE;
    private boolean isRecovering;
    private RunSettings settings = RunSettings.USUAL;

    private SimulatedRun(long seed, Function<Simulation, Servers<A>> servers, Generator<A> generator) {
        this.simulation = new Simulation(seed);
        this.servers = servers.apply(simulation);
        this.generator = generator;
        this.hints = simulation.random("hints");
        this.injector = new FaultInjector(simulation, cluster());
        this.active = new ActiveFaults(cluster(), simulation::now);
        this.roles = new Roles(cluster());
        this.clientNetwork = new ClientNetwork(simulation);
        this.recovery = new SimulationProbe(simulation, this.servers, injector, new LastRequests());
        this.recorder = new Recorder(simulation::now);
        this.answers = new AnswerWatch(simulation, cluster(), acknowledged);
    }

    /** Creates a run with complete key-value servers of a build. */
    public static SimulatedRun<Attempt> ofKeyValueServers(
            long seed, int nodes, Build build, Generator<Attempt> generator) {
        return ofKeyValueServers(seed, nodes, build, generator, usualTrace());
    }

    /** Creates the same run with a trace, which does not change what happens. */
    public static SimulatedRun<Attempt> ofKeyValueServers(
            long seed, int nodes, Build build, Generator<Attempt> generator, Trace trace) {
        return new SimulatedRun<>(
                seed,
                simulation -> generator instanceof KeyspacesWorkload workload
                        ? new KeyspaceServers(simulation, nodes, build, trace, workload)
                        : new SimulatedServers(simulation, nodes, build, trace),
                generator);
    }

    /** Creates a run with a trace and your own state machine. */
    public static <R> SimulatedRun<Command<R>> of(
            long seed, int nodes, StateMachines<R> stateMachines, Generator<Command<R>> generator, Trace trace) {
        return of(seed, nodes, new Subject<>(stateMachines), generator, trace);
    }

    /** The same with other settings for the state machine. */
    public static <R> SimulatedRun<Command<R>> of(
            long seed, int nodes, Subject<R> subject, Generator<Command<R>> generator, Trace trace) {
        return of(seed, nodes, subject, new Hooks<>(), generator, trace);
    }

    /** The same with listeners and jobs. Call {@link #endJobs} when the run is over. */
    public static <R> SimulatedRun<Command<R>> of(
            long seed, int nodes, Subject<R> subject, Hooks<R> hooks, Generator<Command<R>> generator, Trace trace) {
        return new SimulatedRun<>(
                seed, simulation -> new OwnServers<>(simulation, nodes, subject, hooks, generator, trace), generator);
    }

    /** A trace of the latest events, for a debugger. */
    public static Trace usualTrace() {
        return new Trace(TRACE_CAPACITY);
    }

    /** The servers, which you can inspect or change. */
    public SimulatedCluster<?> cluster() {
        return servers.cluster();
    }

    /** The history so far, with the faults. */
    public History history() {
        return recorder.history();
    }

    /** All planned starts and ends of faults. */
    public Schedule schedule() {
        return asked;
    }

    /** Runs an action when so much virtual time has passed. */
    public void after(Duration time, Runnable action) {
        simulation.schedule(time.toNanos(), action);
    }

    /** Nanoseconds since the start of the run. */
    public long now() {
        return simulation.now();
    }

    /**
     * Starts the clients; only once in a run.
     *
     * @param count the number of clients, at least 1
     * @param rate how many operations all of them together begin in a second, at least 1
     * @param operations the selected operations
     */
    public void startClients(int count, int rate, Operations operations) {
        for (int number = 0; number < count; number++) {
            var client = client(number, count, cluster()::ids);
            clients.add(client);
            client.keepAsking(
                    () -> clientsEnd, rate / (double) count, start -> !active.isSilent() && operations.include(start));
        }
        var round = new AtomicInteger(FIRST_ROUND_OF_JOBS);
        servers.startHooks(recorder, () -> count + round.getAndIncrement() * Operations.processesPerRound(count));
    }

    /** Ends the leader's jobs and their threads. */
    public void endJobs() {
        servers.endJobs();
    }

    /** Sets the habits of the clients, before they are started. */
    public void setSettings(RunSettings newSettings) {
        settings = newSettings;
        if (!settings.equals(RunSettings.USUAL)) {
            DeposedLeaders.watch(simulation, cluster());
            ReadIndexWatch.watch(simulation, cluster());
            servers.interleaveReads();
        }
        if (settings.crowd() > 0) {
            servers.addLoyalClients(settings.crowd());
        }
    }

    /** Sets the time after which clients begin no more operations. */
    public void endClientsAt(Duration sinceBeginning) {
        clientsEnd = sinceBeginning.toNanos();
    }

    private SimulatedClient<A> client(int number, int count, Supplier<List<Long>> asked) {
        return new SimulatedClient<>(
                number,
                new ClientProcess(recorder, number, Operations.processesPerRound(count)),
                generator,
                simulation,
                servers,
                asked,
                clientNetwork,
                answers,
                settings);
    }

    /**
     * Schedules faults. Their times count from the start of the run and must not have passed.
     *
     * @throws HarnessException if a fault needs real processes
     */
    public void schedule(Schedule faults) {
        asked = asked.and(faults);
        for (Step step : faults.steps()) {
            if (step.fault() instanceof Fault.BadClients) {
                throw new HarnessException(
                        step.nemesis() + " needs real connections, which the simulation lacks: use --world process");
            }
            simulation.schedule(
                    step.at().toNanos() - simulation.now(),
                    () -> MomentWatch.await(simulation, cluster(), step.moment(), () -> attempt(step)));
        }
    }

    /**
     * Injects a fault, unless a majority would lose its data, which no cluster survives, or everything was healed while
     * the fault waited for its moment.
     */
    private void attempt(Step step) {
        if (isRecovering) {
            return;
        }
        Optional<Fault> accepted = Optional.of(roles.cast(step).fault())
                .filter(fault -> AffordableDamage.isAffordable(cluster(), fault))
                .flatMap(servers::accept);
        if (accepted.isPresent()) {
            inject(new Step(step.at(), step.moment(), step.nemesis(), step.phase(), accepted.get()));
        } else if (servers.postpones(step.fault()) && !asked.isOver(step, POSTPONEMENT.plusNanos(simulation.now()))) {
            simulation.schedule(POSTPONEMENT.toNanos(), () -> attempt(step));
        }
    }

    private void inject(Step step) {
        recorder.fault(step);
        answers.disturb();
        active.apply(step).forEach(this::carryOut);
        active.effectOf(step).ifPresent(recorder::describeFault);
    }

    private void carryOut(Step step) {
        BooleanSupplier tookEffect = effects.on(cluster(), step.fault());
        injector.inject(step.fault());
        restoreLinkFaults(step.fault());
        if (!settings.equals(RunSettings.USUAL)) {
            refuseConnections();
        }
        if (step.fault() instanceof Fault.OfService fault) {
            tookEffect = injectIntoService(fault);
        }
        if (step.canStrike()) {
            takesEffect
                    .computeIfAbsent(step.nemesis(), name -> new ArrayList<>())
                    .add(tookEffect);
        }
    }

    /** After some faults, servers get the hint that a peer has died. It is true if the peer is down, and otherwise false. */
    private void refuseConnections() {
        if (hints.nextBoolean()) {
            return;
        }
        for (long from : cluster().ids()) {
            for (long to : cluster().ids()) {
                var link = new Link(from, to);
                if (from != to
                        && (!cluster().isRunning(to) || cluster().network().isCut(link) || hints.nextInt(8) == 0)) {
                    simulation.schedule(
                            hints.nextLong(MAX_HINT_DELAY.toNanos()),
                            () -> cluster().network().refuseConnection(link));
                }
            }
        }
    }

    /** The injector knows only the latest fault, which heals the others or replaces their conditions. */
    private void restoreLinkFaults(Fault latest) {
        SimulatedNetwork network = cluster().network();
        if (latest instanceof Fault.HealNetwork) {
            for (ActiveFaults.Cut cut : active.cuts()) {
                if (cut.every().isZero()) {
                    network.cut(cut.links());
                } else {
                    network.flap(cut.links(), cut.every());
                }
            }
        }
        if (latest instanceof Fault.HealNetwork || latest instanceof Fault.Links || latest instanceof Fault.OneLink) {
            network.setConditions(active.worstConditions(null));
            for (Step step : active.of(Fault.OneLink.class)) {
                Link link = ((Fault.OneLink) step.fault()).link();
                var now = new Link(cluster().identityOf(link.from()), cluster().identityOf(link.to()));
                network.setConditions(now, active.worstConditions(link));
            }
        }
    }

    private BooleanSupplier injectIntoService(Fault.OfService fault) {
        return switch (fault) {
            case Fault.ClientLinks links -> clientNetwork.begin(links);
            case Fault.Silence() -> Boolean.TRUE::booleanValue;
            case Fault.HealClients() -> {
                clientNetwork.heal();
                active.of(Fault.ClientLinks.class).forEach(this::carryOut);
                yield Boolean.FALSE::booleanValue;
            }
            default -> servers.inject(fault);
        };
    }

    public boolean hasStruck(String nemesis) {
        return takesEffect.getOrDefault(nemesis, List.of()).stream().anyMatch(BooleanSupplier::getAsBoolean);
    }

    /**
     * Advances virtual time.
     *
     * @throws AssertionError if a guarantee of Raft is broken
     */
    public void pass(Duration time) {
        simulation.runFor(time);
    }

    /** Heals all faults in force. Scheduled faults still happen. */
    public void heal() {
        endFaults();
        recorder.healed();
    }

    private void endFaults() {
        active.clear();
        injector.healAll();
        clientNetwork.heal();
        servers.heal();
    }

    /**
     * Collects the findings of a course of actions. If a broken guarantee of Raft, or a server that does not start,
     * ends it early, that is the last finding. So is any other exception that a server throws.
     */
    public List<Finding> findings(Consumer<List<Finding>> course) {
        var findings = new ArrayList<Finding>();
        try {
            course.accept(findings);
        } catch (AssertionError broken) {
            findings.add(findingOf(broken));
        } catch (RuntimeException thrown) {
            findings.add(ending(Thrown.finding(thrown)));
        }
        return findings;
    }

    /** The finding about what {@link #pass} has thrown: a broken guarantee, or a server that has stopped. */
    public Finding findingOf(AssertionError broken) {
        Finding finding = Thrown.finding(broken);
        return ending(
                broken instanceof Guarantees.Broken guarantee && finding.verdict() instanceof Verdict.Invalid violation
                        ? new Finding(finding.check(), acknowledged.withLost(violation, guarantee.lost(), history()))
                        : finding);
    }

    /** Records when the run has ended, which may be long after the last operation. */
    private Finding ending(Finding violation) {
        recorder.observed(Recorder.VIOLATION, violation.check());
        return violation;
    }

    /**
     * The kinds of a violation that ended a run. Broken guarantees are all alike, because which one is noticed depends
     * on which is checked first: an entry that one server has lost is soon missing at another.
     */
    public static Set<String> kindsOf(Throwable broken) {
        return broken instanceof Guarantees.Broken ? Set.of() : Set.of("a server stopped");
    }

    /**
     * Heals everything but one server, and checks that the others serve. Then heals that server, too, waits until all
     * members agree, performs the final reads, and checks that every member serves.
     *
     * @throws AssertionError if a guarantee of Raft is broken
     */
    public Verdict recover() {
        endClientsAndFaults();
        return checkRecovery();
    }

    public void endClientsAndFaults() {
        clientsEnd = Math.min(clientsEnd, simulation.now());
        isRecovering = true;
        endJobs();
        endFaults();
        if (servers.healedAt() > simulation.now()) {
            pass(Duration.ofNanos(servers.healedAt() - simulation.now()));
        }
        recorder.healed(); // checkers count their limits from this event
    }

    public Verdict checkRecovery() {
        return recovery.check();
    }

    private final class LastRequests implements SimulationProbe.Clients {
        @Override
        public History history() {
            return recorder.history();
        }

        @Override
        public boolean areIdle() {
            return clients.stream().noneMatch(client -> client.process().waits());
        }

        @Override
        public String readFinally(List<Long> members) {
            settings = RunSettings.USUAL;
            // Damage may be found as late as now, and the server then gets another id.
            var reader = client(
                    clients.size(),
                    clients.size(),
                    () -> members.stream().map(cluster()::identityOf).toList());
            for (A read : generator.finalReads()) {
                if (!recovery.await(reader.untilItSucceeds(read))) {
                    return ", where a " + read.function() + " kept failing" + Examination.lastError(history())
                            + servers.whyUnserved(read);
                }
            }
            return "";
        }
    }

    /**
     * Checks that all members have the same state.
     *
     * @throws AssertionError if a guarantee of Raft is broken
     */
    public Verdict sameState() {
        return recovery.sameState();
    }

    /** Begins to watch for what {@link #answered} judges, before the clients are started. */
    public void watchAnswers() {
        answers.start();
    }

    /** After {@link #recover}, checks that the servers have answered in time and have ended every operation. */
    public Verdict answered() {
        var _ = recovery.await(answers::isSettled); // the verdict names what has not ended
        return answers.verdict(history());
    }

    /** Runs a scenario if these are key-value servers, and returns its first wrong answer. */
    public Optional<Verdict> runScenario(BiFunction<Simulation, SimulatedServers, Optional<Verdict>> scenario) {
        return servers instanceof SimulatedServers stores ? scenario.apply(simulation, stores) : Optional.empty();
    }

    /** The versions of the key that the explanation of a violation names, as the servers have them now. */
    public KeyVersions versionsOfKeyIn(String explanation) {
        return servers.versionsOfKeyIn(explanation);
    }

    /** Schedules an action for a time in nanoseconds since the start of the run. */
    public void at(long time, Runnable action) {
        simulation.schedule(time - simulation.now(), action);
    }

    /** Checks that something was tested. A run in which nothing happened is not good. */
    public Verdict tested() {
        return servers.untestedJob().orElseGet(() -> Examination.happened(history(), asked, this::hasStruck));
    }

    /** See {@link Servers#tally}. */
    public Optional<KeyspaceTally> tally() {
        return servers.tally();
    }

    /** The number of clients that never began an operation. */
    public long idleClients() {
        return clients.stream().filter(client -> client.process().began() == 0).count();
    }

    /** The verdict of the checker on the history. */
    public Finding checked() {
        try {
            return Examination.checked(generator, servers.withKnownFailures(history()));
        } catch (IllegalStateException e) {
            if (e.getCause() instanceof SequentialState.UncopyableException cause) {
                return new Finding(
                        "state machine",
                        new Verdict.Invalid(cause.getMessage() + "\n  so the history was not checked"));
            }
            throw e;
        }
    }
}
