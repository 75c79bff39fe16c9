package io.raftkv.jepsen.junit;

import io.raftkv.jepsen.replay.SequentialState;
import io.raftkv.jepsen.replay.Subject;
import io.raftkv.jepsen.sim.SimulatedRun;
import io.raftkv.jepsen.workload.Command;
import io.raftkv.jepsen.workload.Commands;
import java.util.function.Function;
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

    ClientsOf(SimulatedTest test, ClusterTest settings, Subject<R> subject) {
        this.test = test;
        this.settings = settings;
        this.subject = subject;
    }

    /**
     * Defines when two states are equal. By default they are if they save the same bytes, or if their fields are equal
     * after each was saved and loaded into a new object; the order in a {@code HashMap} does not count.
     *
     * @param type the class of your state, or of your state machine if that is no {@code InMemoryStateMachine}
     * @param view the part of a state that must be equal, by {@code equals}, and that a snapshot must preserve
     * @throws IllegalArgumentException if the state is of another class
     */
    public <S> ClientsOf<R> comparing(Class<S> type, Function<? super S, ?> view) {
        return with(subject.comparing(type, view));
    }

    /** Judges only the answers. This is for a state machine that keeps its data somewhere else than on its server's disk. */
    public ClientsOf<R> withoutComparing() {
        return with(new Subject<>(subject.stateMachines(), subject.view(), false, subject.isRetried()));
    }

    /**
     * Lets clients send the same bytes again if they get no answer, also to other servers. This is for a state machine that
     * recognizes repeated commands by itself. With {@code ClientSessions}, clients retry anyway.
     */
    public ClientsOf<R> retrying() {
        return with(new Subject<>(subject.stateMachines(), subject.view(), subject.isReplayed(), true));
    }

    private ClientsOf<R> with(Subject<R> changed) {
        return new ClientsOf<>(test, settings, changed);
    }

    /**
     * Starts clients that send commands whenever time passes, until the test method returns. Only once in a test.
     */
    public void run(Commands<R> commands) {
        test.start(SimulatedRun.of(test.seed(), settings.nodes(), subject, commands, test.trace()));
    }

    /**
     * Like {@link #run(Commands)}, without a model: the cluster must answer as one object of your state would. That finds
     * commands that are lost or applied twice, but no wrong logic in {@code apply}.
     *
     * @param commands draws the next command; those with the same function, key and value must have the same bytes
     * @throws IllegalArgumentException if the state machine is no {@code InMemoryStateMachine}
     */
    public void runAgainstItself(Function<RandomGenerator, Command<R>> commands) {
        run(new SequentialState<>(subject, commands));
    }
}
