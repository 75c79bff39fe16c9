package io.raftkv.jepsen.junit;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.determinism.Subject;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.run.TestResult.Finding;
import io.raftkv.jepsen.run.internal.Examination;
import io.raftkv.jepsen.sim.internal.Hooks;
import io.raftkv.jepsen.sim.internal.SimulatedRun;
import io.raftkv.raft.node.InMemoryStateMachine;
import io.raftkv.raft.node.StateMachine;
import io.raftkv.raft.node.StoredStateMachine;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.SimulatedCluster.StateMachines;
import io.raftkv.raft.sim.Trace;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The parameter of a method with {@link ClusterTest}: a simulated cluster for one seed. Clients and faults run only
 * during {@link #runFor}, because virtual time advances only then. It costs hardly any real time.
 */
public final class SimulatedTest {

    private final ClusterTest settings;
    private final Variant variant;
    private final Trace trace;
    private final TestNemesis nemesis;
    private final RollingUpgrade upgrade = new RollingUpgrade();
    private final List<StateMachine<?>> onDisk = new ArrayList<>();
    private @Nullable SimulatedRun<?> run;

    /** What ended the run during {@link #runFor}. */
    private @Nullable AssertionError broken;

    SimulatedTest(ClusterTest settings, Variant variant, Trace trace) {
        this.settings = settings;
        this.variant = variant;
        this.trace = trace;
        this.nemesis = new TestNemesis(this, variant.seed(), settings.nodes());
    }

    /** The seed, which determines all random choices. */
    public long seed() {
        return variant.seed();
    }

    /** Clients of the key-value servers of this project. */
    public TestClients clients() {
        return new TestClients(this, settings);
    }

    /**
     * Clients of your own state machine.
     *
     * @param stateMachines creates the state machine of a server at each start, such as {@code (server, disk) -> new
     *     InMemoryStateMachine<>(disk, new Counter())}
     * @param <R> the answer of the state machine
     */
    public <R> ClientsOf<R> clientsOf(StateMachines<R> stateMachines) {
        StateMachines<R> tracked = (server, disk) -> {
            StateMachine<R> machine = upgrade.open(server, disk, stateMachines);
            if (Subject.isOnDisk(machine)) {
                onDisk.add(machine);
            }
            return machine;
        };
        return new ClientsOf<>(this, settings, new Subject<>(tracked), new Hooks<>());
    }

    /**
     * Clients of your own state, in memory or {@linkplain io.raftkv.raft.node.OnDiskState on disk}. If it is a {@link
     * io.raftkv.raft.session.ClientSessions}, the clients use sessions, and repeat their commands.
     *
     * @param states creates the state of a server that has never run, such as {@code Counter::new}
     * @param <R> the answer of the state
     */
    public <R> ClientsOf<R> clientsOfState(Supplier<? extends InMemoryStateMachine.State<R>> states) {
        return clientsOf((server, disk) -> StoredStateMachine.of(disk, states.get()));
    }

    /** The faults. */
    public TestNemesis nemesis() {
        return nemesis;
    }

    /**
     * The servers.
     *
     * @throws IllegalStateException if no clients have been started, because these determine the kind of server
     */
    public SimulatedCluster<?> cluster() {
        return run().cluster();
    }

    /** The history of the clients so far. */
    public History history() {
        return run().history();
    }

    /**
     * Advances virtual time.
     *
     * @throws AssertionError if a guarantee of Raft is broken or a state machine throws during that time
     */
    public void runFor(Duration time) {
        nemesis.injectWithin(time);
        try {
            run().pass(time);
        } catch (AssertionError e) {
            broken = e;
            throw e;
        }
    }

    /**
     * Like {@link #runFor}, and meanwhile kills one server after the other, and starts it with another release of your state. The
     * cluster then switches to the newest version of a {@link io.raftkv.raft.node.VersionedState}. In the end, the new state must
     * reproduce the whole run, including the answers of the old one.
     *
     * @param states as for {@link #clientsOfState}, with the same type of results
     * @param time the servers are replaced in its first half
     */
    public void rollingUpgrade(Supplier<? extends InMemoryStateMachine.State<?>> states, Duration time) {
        upgrade.schedule(run(), states, time);
        runFor(time);
    }

    /** The application's version that clients know to be in force. Let them send a new kind of command only from its version on. */
    public int version() {
        return upgrade.version();
    }

    /** Runs the clients and faults of the annotation, before the method is called. */
    void doAsTheAnnotationSays() {
        if (!settings.workload().isEmpty()) {
            clients().run(settings.workload());
            nemesis().inject(settings.nemesis());
            runFor(Duration.ofSeconds(settings.seconds()));
        } else if (!settings.nemesis().equals("none")) {
            throw new IllegalArgumentException("nemesis is '" + settings.nemesis() + "', but there is no workload: give"
                    + " both to @ClusterTest, or inject the nemesis in the method");
        }
    }

    void start(SimulatedRun<?> started) {
        if (run != null) {
            throw new IllegalStateException("this test already has clients");
        }
        run = started;
        started.startClients(settings.clients(), settings.rate(), variant.operations());
    }

    SimulatedRun<?> run() {
        if (run == null) {
            throw new IllegalStateException("there is no cluster yet: call clients().run(...) first");
        }
        return run;
    }

    Trace trace() {
        return trace;
    }

    Variant variant() {
        return variant;
    }

    /** The faults of the run so far. */
    Schedule schedule() {
        return run == null ? Schedule.NONE : run.schedule();
    }

    /**
     * Judges the run after the method has ended.
     *
     * @param thrown by the method; null if it returned
     */
    Judgement judge(@Nullable Throwable thrown, Method method) {
        try {
            return examine(thrown, method);
        } finally {
            release();
        }
    }

    /** Ends the threads of jobs, and deletes the files of states on disk. */
    void release() {
        try {
            if (run != null) {
                run.endJobs();
            }
        } finally {
            onDisk.forEach(Subject::release);
        }
    }

    private Judgement examine(@Nullable Throwable thrown, Method method) {
        var findings = new ArrayList<Finding>();
        if (thrown != null) {
            findings.add(
                    broken != null
                            ? run().findingOf(broken)
                            : new Finding(
                                    "the test",
                                    new Verdict.Invalid(
                                            String.valueOf(thrown), Set.of(placeOf(thrown, method)), List.of())));
        }
        SimulatedRun<?> started = run;
        if (started == null) {
            findings.add(new Finding("test", new Verdict.Unknown("no clients were started: nothing was tested")));
            return new Judgement(findings, new History(List.of()), Schedule.NONE, variant);
        }
        if (thrown == null) {
            upgrade.untested().ifPresent(verdict -> findings.add(new Finding("upgrade", verdict)));
            findings.addAll(afterwards(started));
            findings.add(
                    new Finding("test", Examination.both(started.tested(), nemesis.struckAll(started.schedule()))));
        }
        findings.add(started.checked());
        return new Judgement(findings, started.history(), started.schedule(), variant);
    }

    /** The type of the exception and the line of the method that it came from. Another line is another failure. */
    private static String placeOf(Throwable thrown, Method method) {
        String line = Arrays.stream(thrown.getStackTrace())
                .filter(frame -> frame.getMethodName().equals(method.getName())
                        && frame.getClassName()
                                .equals(method.getDeclaringClass().getName()))
                .findFirst()
                .map(StackTraceElement::toString)
                .orElse("before " + method.getName());
        return thrown.getClass().getName() + " at " + line;
    }

    private static List<Finding> afterwards(SimulatedRun<?> started) {
        return started.findings(found -> {
            found.add(new Finding("recovery", started.recover()));
            found.add(new Finding("same state", started.sameState()));
        });
    }
}
