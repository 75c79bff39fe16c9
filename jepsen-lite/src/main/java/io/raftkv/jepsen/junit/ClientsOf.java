package io.raftkv.jepsen.junit;

import io.raftkv.jepsen.determinism.Answers;
import io.raftkv.jepsen.determinism.SequentialState;
import io.raftkv.jepsen.determinism.Subject;
import io.raftkv.jepsen.sim.internal.Hooks;
import io.raftkv.jepsen.sim.internal.SimulatedRun;
import io.raftkv.jepsen.workload.Command;
import io.raftkv.jepsen.workload.Commands;
import io.raftkv.raft.node.RaftListener;
import io.raftkv.raft.service.Leadership;
import java.nio.ByteBuffer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;

/**
 * Clients of your own state machine. After the run, its commands are applied again to new replicas, some of which begin
 * with a snapshot, and the test fails if they differ.
 *
 * @param <R> the answer of the state machine
 */
public final class ClientsOf<R> {

    private final SimulatedTest test;
    private final ClusterTest settings;
    private final Subject<R> subject;
    private final Hooks<R> hooks;

    ClientsOf(SimulatedTest test, ClusterTest settings, Subject<R> subject, Hooks<R> hooks) {
        this.hooks = hooks;
        this.test = test;
        this.settings = settings;
        this.subject = subject;
    }

    /**
     * Defines when two states are equal. By default they are if they save the same bytes, or if their fields are equal
     * after each was saved and loaded into a new object; the order in a {@code HashMap} does not count. States on disk
     * are equal if they give the same results and answers.
     *
     * @param type the class of your state, or of your state machine if that is no {@code StoredStateMachine}
     * @param view the part of a state that must be equal, by {@code equals}, and that a snapshot must preserve
     * @throws IllegalArgumentException if the state is of another class
     */
    public <S> ClientsOf<R> comparing(Class<S> type, Function<? super S, ?> view) {
        return with(subject.comparing(type, view));
    }

    /** Judges only the answers. This is for a state machine that keeps its data somewhere else than on its server's disk. */
    public ClientsOf<R> withoutComparing() {
        return with(new Subject<>(
                subject.stateMachines(), subject.view(), false, subject.isRetried(), subject.mayReadClock()));
    }

    /**
     * Lets clients send the same bytes again if they get no answer, also to other servers. This is for a state machine that
     * recognizes repeated commands by itself. With {@code ClientSessions}, clients retry anyway.
     */
    public ClientsOf<R> retrying() {
        return with(new Subject<>(
                subject.stateMachines(), subject.view(), subject.isReplayed(), true, subject.mayReadClock()));
    }

    /** Accepts that {@code apply} reads the real clock, for logs or meters. Replicas must still be equal. */
    public ClientsOf<R> allowingClock() {
        return with(new Subject<>(
                subject.stateMachines(), subject.view(), subject.isReplayed(), subject.isRetried(), true));
    }

    /**
     * Adds a listener to each server at each of its starts. It runs on the thread of the test, so it must not block. If it throws, the
     * test fails. A server that crashes tells its listeners nothing.
     *
     * @param listeners makes one from the id of the server
     */
    public ClientsOf<R> listener(LongFunction<? extends RaftListener> listeners) {
        return new ClientsOf<>(test, settings, subject, hooks.and(listeners));
    }

    /**
     * Runs a job on each leader until the test method returns, as a {@code RaftServer} does. The state must be wrapped in {@code
     * ClientSessions}, and the job may wait only in the methods of its {@link Leadership}. Its commands stand in the history as {@code
     * job}. A failed assertion or an exception such as {@code NullPointerException} fails the test; after others, the job starts again.
     */
    public ClientsOf<R> whileLeader(Leadership.Job job) {
        return whileLeader(job, bytes -> Command.of("job", Answers.textOf(bytes), bytes));
    }

    /**
     * Like {@link #whileLeader(Leadership.Job)}, for a model that must understand the job's commands.
     *
     * @param names makes the command with these bytes, and leaves their position as it is
     */
    public ClientsOf<R> whileLeader(Leadership.Job job, Function<ByteBuffer, Command<R>> names) {
        return new ClientsOf<>(test, settings, subject, hooks.and(new Hooks.NamedJob<>(job, names)));
    }

    private ClientsOf<R> with(Subject<R> changed) {
        return new ClientsOf<>(test, settings, changed, hooks);
    }

    /**
     * Starts clients that send commands whenever time passes, until the test method returns. Only once in a test.
     */
    public void run(Commands<R> commands) {
        test.start(SimulatedRun.of(test.seed(), settings.nodes(), subject, hooks, commands, test.trace()));
    }

    /**
     * Like {@link #run(Commands)}, without a model: the cluster must answer as one object of your state would. That finds
     * commands that are lost or applied twice, but no wrong logic in {@code apply}.
     *
     * @param commands draws the next command; those with the same function, key and value must have the same bytes
     * @throws IllegalArgumentException if the state machine is no {@code StoredStateMachine}
     */
    public void runAgainstItself(Function<RandomGenerator, Command<R>> commands) {
        run(new SequentialState<>(subject, commands));
    }
}
