package io.raftkv.jepsen.determinism;

import static java.util.Objects.requireNonNull;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.determinism.AppliedCommands.Applied;
import io.raftkv.jepsen.workload.Command;
import io.raftkv.raft.node.StateMachine;
import io.raftkv.raft.node.StoredStateMachine;
import io.raftkv.raft.snapshot.Snapshot;
import java.util.ArrayList;
import java.util.HashMap;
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
 *
 * <p>Equal states may be laid out differently. So if saved states differ, the replay is repeated with results and answers alone.
 */
public final class Replay<R> {
    /** The replay ends when the first replica's snapshots have this size together. */
    private static final long MAX_SAVED_BYTES = 64 << 20;

    /** How many commands a replica applies after its snapshot. */
    private static final int AFTER_SNAPSHOT = 200;

    private static final int REQUESTS_PER_COMMAND = 4;

    /** The classes whose replicas were equal although they ran in different seconds. Each seed would otherwise wait. */
    private static final Set<Class<?>> SAME_A_SECOND_LATER = ConcurrentHashMap.newKeySet();

    /**
     * What a replica shows after a command.
     *
     * @param part of a state on disk, as {@code comparing} has chosen it
     * @param checksum of what such a state saves beside its files, which running servers compare, too
     */
    private record Seen(String result, List<String> answers, String part, long checksum) {}

    /** The position of the first command after which a replica differs from the first one, and how. */
    private record Difference(int position, String text) {}

    private final Subject<R> subject;
    private final List<Applied<R>> commands;
    private final List<Command<R>> queries;
    private final List<Seen> first = new ArrayList<>();

    /** Those of the first replica by position: all for a state in memory, and some for one on disk. */
    private final Map<Integer, Saved> snapshots = new HashMap<>();

    private boolean isOnDisk;

    /** False in the second pass. */
    private boolean comparesSaved = true;

    /** Whether the first pass has ended at a difference of saved states. */
    private boolean savedDiffer;

    /** Whether the difference of saved states has a cause which a layout in memory cannot have. */
    private boolean hasOutsideCause;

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
            return members.values().stream()
                    .findAny()
                    .flatMap(member -> replay.clockIn(Subject.stateOf(member).getClass()))
                    .orElse(new Verdict.Valid("not compared"));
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
        StateMachine<R> replica = subject.fresh(1);
        Class<?> type = Subject.stateOf(replica).getClass();
        isOnDisk = Subject.isOnDisk(replica);
        Optional<Verdict> bug = runFirst(replica)
                .or(() -> {
                    awaitAnotherTime(type);
                    return compareAll(members);
                })
                .map(found -> byGenerator(found, members))
                .or(() -> clockIn(type));
        if (bug.isEmpty()) {
            SAME_A_SECOND_LATER.add(type);
        }
        return bug.orElse(new Verdict.Valid("the members are equal, and so are replicas after each of the first "
                + first.size() + " of " + commands.size() + " commands, with and without snapshots"));
    }

    private Optional<Verdict> compareAll(Map<Long, StateMachine<R>> members) {
        return withoutSnapshot()
                .or(this::withSnapshots)
                .or(() -> isOnDisk
                        ? Optional.empty()
                        : RoundTrip.loss(subject, replica -> applyAll(replica, 0, first.size()))
                                .map(text -> invalid("snapshot", text)))
                .or(() -> atTheEnd(members));
    }

    /** A difference of saved states is a violation only if it shows, has a known cause, or is in the part that the user has named. */
    private Verdict byGenerator(Verdict found, Map<Long, StateMachine<R>> members) {
        if (!savedDiffer || hasOutsideCause || subject.view() != null) {
            return found;
        }
        comparesSaved = false;
        // A field that is laid out anew looks like one that is missing.
        String difference = found.explanation().replaceAll("\n  likely cause: (a field missing|load keeps).*", "");
        return compareAll(members)
                .orElse(new Verdict.Unknown(difference
                        + "\n  only the saved bytes differ: all results and answers are equal. If such states are equal, say what counts,"
                        + " with .comparing(...); if not, add a query that shows the difference"));
    }

    private Optional<Verdict> clockIn(Class<?> type) {
        Set<String> clocks = subject.mayReadClock() ? Set.of() : ClockReads.ofApply(type);
        return clocks.isEmpty()
                ? Optional.empty()
                : Optional.of(new Verdict.Unknown("apply reads the real clock: " + String.join(", ", clocks)
                        + "\n  no replicas have differed, but that clock hardly moves in a simulation. Put the time into the command; if it"
                        + " serves only for logs or meters, call .allowingClock()"));
    }

    /** Also checks that no result changes after it was returned. Sessions copy each result, so there it may. */
    private Optional<Verdict> runFirst(StateMachine<R> replica) {
        // They are read only at the end, because later commands must not change them.
        var checkpoints = new HashMap<Integer, Snapshot>();
        int nextCheckpoint = 0;
        var results = new ArrayList<R>();
        long savedBytes = 0;
        for (int position = 0; position < commands.size() && savedBytes < MAX_SAVED_BYTES; position++) {
            results.add(apply(replica, position));
            first.add(look(replica, position, textOf(results.getLast(), position)));
            if (!isOnDisk) {
                snapshots.put(position, Saved.of(replica));
                savedBytes += snapshotAt(position).bytes().remaining();
            } else if (position == nextCheckpoint) {
                Snapshot checkpoint = replica.snapshot();
                checkpoints.put(position, checkpoint);
                savedBytes += checkpoint.manifest().totalBytes();
                nextCheckpoint = snapshotAfter(position);
            }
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
        checkpoints.forEach((position, checkpoint) -> snapshots.put(position, Saved.of(checkpoint)));
        return Optional.empty();
    }

    private Saved snapshotAt(int position) {
        return requireNonNull(snapshots.get(position));
    }

    /** Snapshots are taken early, while the state is small, and then at growing distances. */
    private int snapshotAfter(int position) {
        return position + 1 + (isOnDisk ? 2 * position : position / 2);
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
            Class<?> type = stateAfter(0).getClass();
            hasOutsideCause = isOfServer || clockIn(type).isPresent();
            return invalid(
                    "not deterministic",
                    "two replicas that have applied the same commands first differ after " + commands.get(end) + ": "
                            + difference.text()
                            + Causes.withoutSnapshot(isOfServer, end, this::stateAfter));
        });
    }

    private Optional<Verdict> withSnapshots() {
        for (int position = 0; position < first.size(); position = snapshotAfter(position)) {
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
        Supplier<StateMachine<R>> restoring = () -> snapshotAt(taken).installIn(inUse(used));
        StateMachine<R> replica = restoring.get();
        int followed = savedDiffer ? first.size() : AFTER_SNAPSHOT; // a difference may take long to show
        return compare(taken, replica, expected.result())
                .or(() -> follow(replica, taken + 1, Math.min(first.size(), taken + 1 + followed)))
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
        StateMachine<R> one = requireNonNull(members.get(ids.first()));
        return ids.tailSet(ids.first(), false).stream()
                .flatMap(id -> differenceOf(one, requireNonNull(members.get(id)))
                        .map(
                                text -> invalid(
                                        "members",
                                        "S" + ids.first() + " and S" + id + " differ at the end: " + text
                                                + "\n  a replay shows no difference, so look at what the state machine keeps through"
                                                + " a crash, at whether it depends on the size of a batch, and at whether a query changes it"))
                        .stream())
                .findFirst();
    }

    private Optional<String> differenceOf(StateMachine<R> one, StateMachine<R> other) {
        return queries.stream()
                .flatMap(query -> contrast(query, answerTo(query, one), answerTo(query, other)).stream())
                .findFirst()
                .or(() -> contrast("the state is", partOf(one), partOf(other)))
                .or(() -> differenceOfSaved(() -> Saved.of(one), checksumOf(one), other));
    }

    private Optional<String> differenceOfSaved(Supplier<Saved> expected, long checksum, StateMachine<R> replica) {
        if (!comparesSaved) {
            return Optional.empty();
        }
        Optional<String> text = isOnDisk
                ? contrast(
                        "the checksum of what save writes is",
                        Long.toHexString(checksum),
                        Long.toHexString(checksumOf(replica)))
                : expected.get().differenceFrom(Saved.of(replica), subject);
        savedDiffer |= text.isPresent();
        return text;
    }

    private static Optional<String> contrast(Command<?> query, String one, String other) {
        return contrast("the answer to '" + Answers.nameOf(query) + "' is", one, other);
    }

    private static Optional<String> contrast(String what, String one, String other) {
        return one.equals(other) ? Optional.empty() : Optional.of(Saved.contrast(what, one, other));
    }

    private long checksumOf(StateMachine<R> replica) {
        return isOnDisk && subject.view() == null
                ? ((StoredStateMachine<R>) replica).checksum(0).join().value()
                : 0;
    }

    private String partOf(StateMachine<R> replica) {
        var view = subject.view();
        return isOnDisk && view != null ? Fields.textOf(view.apply(Subject.stateOf(replica))) : "";
    }

    private Optional<Difference> follow(StateMachine<R> replica, int from, int to) {
        for (int position = from; position < to; position++) {
            var difference = compare(position, replica, textOf(apply(replica, position), position));
            if (difference.isPresent()) {
                return difference;
            }
        }
        return Optional.empty();
    }

    private Optional<Difference> compare(int position, StateMachine<R> replica, String result) {
        Seen expected = first.get(position);
        Seen seen = look(replica, position, result);
        Optional<String> text = contrast("its result is", expected.result(), result);
        for (int i = 0; text.isEmpty() && i < seen.answers().size(); i++) {
            text = contrast(
                    question(position, i),
                    expected.answers().get(i),
                    seen.answers().get(i));
        }
        return text.or(() -> contrast("the state is", expected.part(), seen.part()))
                .or(() -> differenceOfSaved(() -> snapshotAt(position), expected.checksum(), replica))
                .map(found -> new Difference(position, found));
    }

    private Seen look(StateMachine<R> replica, int position, String result) {
        var answers = new ArrayList<String>();
        for (int i = 0; i < Math.min(REQUESTS_PER_COMMAND, queries.size()); i++) {
            answers.add(answerTo(question(position, i), replica));
        }
        return new Seen(result, answers, partOf(replica), checksumOf(replica));
    }

    /** A query may throw, for example if its key does not exist yet. */
    static <R> String answerTo(Command<R> query, StateMachine<R> replica) {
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
            var _ = look(replica, count - 1, "");
            replica.snapshot().close();
        }
        return replica;
    }

    /** A new replica that has applied this many commands. */
    private StateMachine<R> after(int count) {
        return applyAll(subject.fresh(1), 0, count);
    }

    private StateMachine<R> applyAll(StateMachine<R> replica, int from, int to) {
        for (int position = from; position < to; position++) {
            var _ = apply(replica, position);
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
