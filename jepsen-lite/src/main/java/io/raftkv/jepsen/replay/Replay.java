package io.raftkv.jepsen.replay;

import static java.util.Objects.requireNonNull;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.replay.AppliedCommands.Applied;
import io.raftkv.jepsen.workload.Command;
import io.raftkv.raft.node.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Compares replicas of a user's state machine after a run. A first replica applies the run's commands, one at a time. Every
 * other replica must give the same results, answer the same questions alike, and save an equal state after each of them:
 * one that applies them all, and several that begin with a snapshot of the first.
 */
public final class Replay<R> {
    /** The replay ends when the first replica's snapshots have this size together. */
    private static final long MAX_SAVED_BYTES = 64 << 20;

    /** How many commands a replica applies after its snapshot. */
    private static final int AFTER_SNAPSHOT = 200;

    private static final int REQUESTS_PER_COMMAND = 4;

    /** The classes whose replicas were equal although they ran in different seconds. Each seed would otherwise wait. */
    private static final Set<Class<?>> SAME_A_SECOND_LATER = ConcurrentHashMap.newKeySet();

    /** What a replica shows after a command. */
    private record Seen(String result, List<String> answers, Saved state) {}

    /** The position of the first command after which a replica differs from the first one, and how. */
    private record Difference(int position, String text) {}

    private final Subject<R> subject;
    private final List<Applied<R>> commands;
    private final List<Command<R>> queries;
    private final List<Seen> first = new ArrayList<>();

    private Replay(Subject<R> subject, AppliedCommands<R> run) {
        this.subject = subject;
        this.commands = run.inOrder();
        this.queries = run.queries();
    }

    /**
     * Judges a run.
     *
     * @param members the state machines of the members by their ids, when all have applied the same entries
     */
    public static <R> Verdict judge(Subject<R> subject, AppliedCommands<R> run, Map<Long, StateMachine<R>> members) {
        var replay = new Replay<>(subject, run);
        if (!subject.isReplayed() || replay.commands.isEmpty()) {
            return new Verdict.Valid("not compared");
        }
        try {
            if (subject.fresh(1).appliedIndex() != 0) {
                return new Verdict.Unknown("a state machine on an empty disk has a state already, so replicas cannot be"
                        + " compared; let it use the disk that it is given, or call withoutComparing()");
            }
            return replay.judge(members);
        } catch (Fields.IncomparableException e) {
            return new Verdict.Unknown(e.getMessage() + "; say what makes two states equal, with comparing(...)");
        } catch (RuntimeException e) {
            return invalid("exception", "the state machine failed when the commands were replayed: " + Causes.of(e));
        }
    }

    private Verdict judge(Map<Long, StateMachine<R>> members) {
        Class<?> type = Subject.stateOf(subject.fresh(1)).getClass();
        Optional<Verdict> bug = runFirst()
                .or(() -> {
                    awaitAnotherTime(type);
                    return withoutSnapshot();
                })
                .or(this::withSnapshots)
                .or(() -> RoundTrip.loss(subject, replica -> applyAll(replica, 0, first.size()))
                        .map(text -> invalid("snapshot", text)))
                .or(() -> atTheEnd(members));
        if (bug.isEmpty()) {
            SAME_A_SECOND_LATER.add(type);
        }
        return bug.orElse(new Verdict.Valid("the members are equal, and so are replicas after each of the first "
                + first.size() + " of " + commands.size() + " commands, with and without snapshots"));
    }

    /** Also checks that no result changes after it was returned. Sessions copy each result, so there it may. */
    private Optional<Verdict> runFirst() {
        StateMachine<R> replica = subject.fresh(1);
        var results = new ArrayList<R>();
        long savedBytes = 0;
        for (int position = 0; position < commands.size() && savedBytes < MAX_SAVED_BYTES; position++) {
            results.add(apply(replica, position));
            first.add(look(replica, position, textOf(results.getLast(), position)));
            savedBytes += first.getLast().state().bytes().remaining();
            // All results are checked now and then, and the last one always.
            int from =
                    Integer.bitCount(position) == 1 || position == commands.size() - 1 ? 0 : Math.max(0, position - 1);
            for (int earlier = from; earlier < position && !Subject.hasSessions(replica); earlier++) {
                String now = textOf(results.get(earlier), earlier);
                if (!now.equals(first.get(earlier).result())) {
                    return Optional.of(invalid(
                            "mutable result",
                            "mutable result: the result of " + commands.get(earlier) + " was "
                                    + first.get(earlier).result() + ", and is " + now + " after "
                                    + commands.get(position)
                                    + "\n  its client reads it while later commands are applied; return a copy"));
                }
            }
        }
        return Optional.empty();
    }

    /** A state that reads a clock in seconds differs only if the second has changed. */
    private static void awaitAnotherTime(Class<?> type) {
        if (!OutsideCalls.of(type).clocks().isEmpty()) {
            long unitMillis = SAME_A_SECOND_LATER.contains(type) ? 1 : 1_000;
            long before = System.currentTimeMillis() / unitMillis;
            while (System.currentTimeMillis() / unitMillis == before) {
                LockSupport.parkNanos(1_000_000);
            }
        }
    }

    private Optional<Verdict> withoutSnapshot() {
        return follow(subject.fresh(2), 0, first.size()).map(difference -> {
            // Twice, because with a static field, one replica can be equal by what the one before it has left there.
            boolean isOfServer = Stream.generate(() -> subject.fresh(1))
                    .limit(2)
                    .allMatch(replica -> follow(replica, 0, first.size()).isEmpty());
            int end = difference.position();
            return invalid(
                    "not deterministic",
                    "two replicas that have applied the same commands first differ after " + commands.get(end) + ": "
                            + difference.text()
                            + Causes.withoutSnapshot(isOfServer, end, this::stateAfter));
        });
    }

    /** Snapshots are taken early, while the state is small, and then at growing distances. */
    private Optional<Verdict> withSnapshots() {
        for (int position = 0; position < first.size(); position += 1 + position / 2) {
            int taken = position;
            // A server loads a snapshot into a new state when it starts, and into a used one when it has fallen behind.
            Optional<Verdict> bug = restored(taken, 0).or(() -> restored(taken, (taken + 1) / 2));
            if (bug.isPresent()) {
                return bug;
            }
        }
        return Optional.empty();
    }

    /** @param used how many commands the replica applies before it gets the snapshot after command {@code taken} */
    private Optional<Verdict> restored(int taken, int used) {
        Seen expected = first.get(taken);
        Supplier<StateMachine<R>> restoring = () -> expected.state().installIn(inUse(used));
        StateMachine<R> replica = restoring.get();
        return compare(taken, look(replica, taken, expected.result()))
                .or(() -> follow(replica, taken + 1, Math.min(first.size(), taken + 1 + AFTER_SNAPSHOT)))
                .map(difference -> {
                    int end = Math.max(taken + 1, difference.position());
                    var causes = Causes.afterSnapshot(
                            used > 0, () -> stateAfter(taken + 1), Subject.stateOf(restoring.get()));
                    return invalid(
                            "snapshot",
                            "a replica that has applied the log and one that has loaded the snapshot after log entry "
                                    + commands.get(taken).entry().index() + " first differ after "
                                    + commands.get(difference.position()) + ": " + difference.text() + causes
                                    + Causes.order(
                                            end,
                                            count -> stateAfter(Math.min(count, first.size())),
                                            count -> Subject.stateOf(applyAll(
                                                    restoring.get(), taken + 1, Math.min(count, first.size())))));
                });
    }

    /** The members have also been through crashes, and have applied their commands in batches. */
    private Optional<Verdict> atTheEnd(Map<Long, StateMachine<R>> members) {
        var ids = new TreeSet<>(members.keySet());
        Saved one = Saved.of(requireNonNull(members.get(ids.first())));
        return ids.tailSet(ids.first(), false).stream()
                .flatMap(id -> one
                        .differenceFrom(Saved.of(requireNonNull(members.get(id))), subject)
                        .map(
                                text -> invalid(
                                        "members",
                                        "S" + ids.first() + " and S" + id + " differ at the end: " + text
                                                + "\n  a replay shows no difference, so look at what the state machine keeps through"
                                                + " a crash, at whether it depends on the size of a batch, and at whether a query changes it"))
                        .stream())
                .findFirst();
    }

    private Optional<Difference> follow(StateMachine<R> replica, int from, int to) {
        for (int position = from; position < to; position++) {
            var difference = compare(position, look(replica, position, textOf(apply(replica, position), position)));
            if (difference.isPresent()) {
                return difference;
            }
        }
        return Optional.empty();
    }

    private Optional<Difference> compare(int position, Seen seen) {
        Seen expected = first.get(position);
        Optional<String> text = expected.state().differenceFrom(seen.state(), subject);
        if (text.isEmpty() && !expected.result().equals(seen.result())) {
            text = Optional.of(Saved.contrast("its result is", expected.result(), seen.result()));
        }
        for (int i = 0; text.isEmpty() && i < seen.answers().size(); i++) {
            if (!expected.answers().get(i).equals(seen.answers().get(i))) {
                String what = "the answer to '" + Answers.nameOf(question(position, i)) + "' is";
                text = Optional.of(Saved.contrast(
                        what, expected.answers().get(i), seen.answers().get(i)));
            }
        }
        return text.map(found -> new Difference(position, found));
    }

    private Seen look(StateMachine<R> replica, int position, String result) {
        var answers = new ArrayList<String>();
        for (int i = 0; i < Math.min(REQUESTS_PER_COMMAND, queries.size()); i++) {
            answers.add(answerTo(question(position, i), replica));
        }
        return new Seen(result, answers, Saved.of(replica));
    }

    /** A query may throw, for example if its key does not exist yet. */
    private String answerTo(Command<R> query, StateMachine<R> replica) {
        try {
            return Fields.textOf(Answers.ofQuery(query, Subject.stateOf(replica)));
        } catch (Fields.IncomparableException e) {
            throw e;
        } catch (RuntimeException refusal) {
            return refusal.getClass().getSimpleName();
        }
    }

    private Command<R> question(int position, int number) {
        return queries.get((position * REQUESTS_PER_COMMAND + number) % queries.size());
    }

    private String textOf(R result, int position) {
        return Fields.textOf(Answers.of(commands.get(position).command(), result));
    }

    private Object stateAfter(int count) {
        return Subject.stateOf(after(count));
    }

    /** Like {@link #after}, and it has then answered queries and been saved, either of which may fill a cache. */
    private StateMachine<R> inUse(int count) {
        StateMachine<R> replica = after(count);
        if (count > 0) {
            var unused = look(replica, count - 1, "");
        }
        return replica;
    }

    /** A new replica that has applied this many commands. */
    private StateMachine<R> after(int count) {
        return applyAll(subject.fresh(1), 0, count);
    }

    private StateMachine<R> applyAll(StateMachine<R> replica, int from, int to) {
        for (int position = from; position < to; position++) {
            var unused = apply(replica, position);
        }
        return replica;
    }

    private R apply(StateMachine<R> replica, int position) {
        return replica.apply(List.of(commands.get(position).entry()), awaited -> true)
                .getFirst();
    }

    private static Verdict invalid(String kind, String explanation) {
        return new Verdict.Invalid(explanation, Set.of(kind), List.of());
    }
}
