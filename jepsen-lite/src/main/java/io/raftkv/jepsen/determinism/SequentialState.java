package io.raftkv.jepsen.determinism;

import static java.util.Objects.requireNonNull;

import io.raftkv.jepsen.history.Operation;
import io.raftkv.jepsen.model.Action;
import io.raftkv.jepsen.model.Arguments;
import io.raftkv.jepsen.model.Model;
import io.raftkv.jepsen.workload.Command;
import io.raftkv.jepsen.workload.Commands;
import io.raftkv.raft.node.InMemoryStateMachine.State;
import io.raftkv.raft.node.StoredStateMachine;
import io.raftkv.raft.node.VersionedState;
import io.raftkv.raft.session.ClientSessions;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Commands whose model is the user's state itself: the cluster must answer as one such object would, that applies one
 * command after the other. A state of the model is what that object saves.
 */
public final class SequentialState<R> implements Commands<R>, Model<SequentialState.Value> {
    /**
     * A state of the model.
     *
     * @param saved empty at the beginning
     * @param model prints it
     */
    public record Value(ByteBuffer saved, SequentialState<?> model) {
        @Override
        public String toString() {
            try {
                return Saved.excerpt(Fields.textOf(Subject.withoutSessions(model.loaded(saved))), 0);
            } catch (RuntimeException e) {
                return Saved.excerpt(Fields.hex(saved), 0);
            }
        }
    }

    /** The state's {@code save} or {@code load} has thrown, so it cannot be the model of a check. */
    public static final class UncopyableException extends RuntimeException {
        private static final long serialVersionUID = 1;

        private UncopyableException(String method, Exception cause) {
            super(method + " threw " + Causes.of(cause), cause);
        }
    }

    private final Subject<R> subject;
    private final Function<RandomGenerator, Command<R>> generator;
    private final boolean isOnDisk;
    private final AppliedCommands<R> run = new AppliedCommands<>();

    /** By function, key and value, which is all that a history has of them. */
    private final Map<List<@Nullable Object>, Command<R>> commands = new ConcurrentHashMap<>();

    /**
     * Draws the commands from {@code generator}.
     *
     * @throws IllegalArgumentException if the state machine is no {@link StoredStateMachine}
     */
    public SequentialState(Subject<R> subject, Function<RandomGenerator, Command<R>> generator) {
        this.subject = subject;
        this.generator = generator;
        State<R> state = fresh();
        this.isOnDisk = state.partOnDisk().isPresent();
        if (isOnDisk && subject.isRetried() && !(state instanceof ClientSessions)) {
            throw new IllegalArgumentException(
                    "a state on disk that recognizes repeated commands cannot be its own model; run Commands with a model");
        }
    }

    /** Where the servers must note what they apply. */
    public AppliedCommands<R> run() {
        return run;
    }

    private State<R> fresh() {
        if (subject.fresh(1) instanceof StoredStateMachine<R> machine) {
            return machine.state();
        }
        throw new IllegalArgumentException(
                "only an InMemoryStateMachine or an OnDiskState can be its own model; run Commands with a model");
    }

    private State<R> loaded(ByteBuffer saved) {
        State<R> state = fresh();
        if (saved.hasRemaining()) {
            try {
                state.load(new DataInputStream(
                        new ByteArrayInputStream(saved.array(), saved.arrayOffset(), saved.remaining())));
            } catch (IOException | RuntimeException e) {
                throw new UncopyableException("load", e);
            }
        }
        return state;
    }

    @Override
    public Command<R> next(RandomGenerator random, int client) {
        return register(generator.apply(random));
    }

    /** Prepares the model for a command that will be in the history, and returns it. */
    public Command<R> register(Command<R> command) {
        var earlier = commands.putIfAbsent(Arrays.asList(command.function(), command.key(), command.value()), command);
        if (earlier != null && !earlier.payload().equals(command.payload())) {
            throw new IllegalArgumentException("two commands '" + Answers.nameOf(command)
                    + "' have different bytes; put all that tells them apart into the value");
        }
        return command;
    }

    @Override
    public Model<?> model() {
        return isOnDisk || Subject.withoutSessions(fresh()) instanceof VersionedState
                ? new LogOrder<>(subject, run, commands.values(), this::commandOf)
                : this;
    }

    @Override
    public String name() {
        return "one state that applies one command at a time";
    }

    @Override
    public Value initialState() {
        return new Value(ByteBuffer.allocate(0), this);
    }

    /** A key may be only an argument, as in a state with a counter for all keys. */
    @Override
    public boolean isPartitionedByKey() {
        return false;
    }

    @Override
    public long bytesOf(Value state) {
        return Model.super.bytesOf(state) + state.saved().remaining();
    }

    @Override
    public Action<Value> action(Operation operation) {
        var arguments = new Arguments(operation);
        return new Step(commandOf(operation), arguments.isAnswered(), Fields.textOf(arguments.answer()));
    }

    private Command<R> commandOf(Operation operation) {
        var arguments = new Arguments(operation);
        return requireNonNull(commands.get(
                Arrays.asList(arguments.function(), operation.invocation().key(), arguments.asked())));
    }

    /** Equal steps are interchangeable, which saves the checker much of its search. */
    private final class Step implements Action<Value> {
        private final Command<R> command;
        private final boolean isAnswered;
        private final String answer;

        Step(Command<R> command, boolean isAnswered, String answer) {
            this.command = command;
            this.isAnswered = isAnswered;
            this.answer = answer;
        }

        @Override
        public @Nullable Value apply(Value before) {
            State<R> state = loaded(before.saved());
            try {
                Object result = command.isQuery()
                        ? Answers.ofQuery(command, Subject.withoutSessions(state))
                        : Answers.of(command, state.apply(command.payload().duplicate()));
                if (isAnswered && !answer.equals(Fields.textOf(result))) {
                    return null;
                }
            } catch (RuntimeException e) {
                return null; // no server has thrown, so none had this state
            }
            return command.isQuery() ? before : new Value(saved(state), SequentialState.this);
        }

        private ByteBuffer saved(State<R> state) {
            try {
                return ByteBuffer.wrap(Saved.bytesOf(state));
            } catch (IOException | RuntimeException e) {
                throw new UncopyableException("save", e);
            }
        }

        @Override
        public boolean isReadOnly() {
            return command.isQuery();
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof SequentialState<?>.Step step
                    && command.equals(step.command)
                    && isAnswered == step.isAnswered
                    && answer.equals(step.answer);
        }

        @Override
        public int hashCode() {
            return Objects.hash(command.function(), command.value(), answer);
        }
    }
}
