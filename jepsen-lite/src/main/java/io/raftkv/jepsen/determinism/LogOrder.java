package io.raftkv.jepsen.determinism;

import io.raftkv.jepsen.history.Operation;
import io.raftkv.jepsen.model.Action;
import io.raftkv.jepsen.model.Arguments;
import io.raftkv.jepsen.model.Model;
import io.raftkv.jepsen.workload.Command;
import io.raftkv.raft.internal.node.VersionSwitch;
import io.raftkv.raft.node.StateMachine;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The model of a state on disk, which is too slow to copy for each step of a search, and of one that needs the index of each
 * command. One replica applies the commands in the order
 * of the log, and a state of the model is their number so far. The history must be linearizable in that order.
 */
final class LogOrder<R> implements Model<Integer> {
    private final Function<Operation, Command<R>> commands;

    /** For each position, the answers to those commands that have its bytes. */
    private final List<Map<Command<R>, String>> results = new ArrayList<>();

    /** For each query, its answer from each position on at which that changes. */
    private final Map<Command<R>, TreeMap<Integer, String>> answers = new HashMap<>();

    /** The positions at which the version switches. No operation of the history stands for them. */
    private final Set<Integer> switches = new HashSet<>();

    /** @param known all commands and queries that {@code commands} may return */
    LogOrder(
            Subject<R> subject,
            AppliedCommands<R> run,
            Collection<Command<R>> known,
            Function<Operation, Command<R>> commands) {
        this.commands = commands;
        known.stream().filter(Command::isQuery).forEach(query -> answers.put(query, new TreeMap<>()));
        var byPayload = known.stream().filter(each -> !each.isQuery()).collect(Collectors.groupingBy(Command::payload));
        StateMachine<R> replica = subject.fresh(1);
        try {
            ask(replica);
            for (var applied : run.inOrder()) {
                VersionSwitch.in(applied.entry().payload()).ifPresent(version -> switches.add(results.size()));
                R result = replica.apply(List.of(applied.entry())).getFirst();
                results.add(byPayload.getOrDefault(applied.entry().payload(), List.of()).stream()
                        .collect(Collectors.toMap(each -> each, each -> Fields.textOf(Answers.of(each, result)))));
                ask(replica);
            }
        } catch (RuntimeException | AssertionError e) {
            // The servers have stopped at this command, too, and that is reported.
        } finally {
            Subject.release(replica);
        }
    }

    private void ask(StateMachine<R> replica) {
        answers.forEach((query, changes) -> {
            String answer = Replay.answerTo(query, replica);
            if (changes.isEmpty() || !changes.lastEntry().getValue().equals(answer)) {
                changes.put(results.size(), answer);
            }
        });
    }

    @Override
    public String name() {
        return "one state that applies the commands in the order of the log";
    }

    @Override
    public Integer initialState() {
        return 0;
    }

    @Override
    public boolean isPartitionedByKey() {
        return false;
    }

    @Override
    public Action<Integer> action(Operation operation) {
        var arguments = new Arguments(operation);
        return new Step<>(
                this, commands.apply(operation), arguments.isAnswered() ? Fields.textOf(arguments.answer()) : null);
    }

    /** Null if the log has another command here. */
    private @Nullable String answerAt(int position, Command<R> command) {
        var changes = answers.get(command);
        if (changes != null) {
            return Optional.ofNullable(changes.floorEntry(position))
                    .map(Map.Entry::getValue)
                    .orElse(null);
        }
        return position < results.size() ? results.get(position).get(command) : null;
    }

    private record Step<R>(
            LogOrder<R> model, Command<R> command, @Nullable String answer) implements Action<Integer> {
        @Override
        public @Nullable Integer apply(Integer position) {
            String expected = model.answerAt(position, command);
            if (expected == null || (answer != null && !answer.equals(expected))) {
                return model.switches.contains(position) ? apply(position + 1) : null;
            }
            return position + (command.isQuery() ? 0 : 1);
        }

        @Override
        public boolean isReadOnly() {
            return command.isQuery() && model.switches.isEmpty();
        }
    }
}
