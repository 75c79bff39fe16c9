package io.raftkv.jepsen.checker;

import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.history.Operation;
import io.raftkv.jepsen.model.Arguments;
import io.raftkv.jepsen.model.UnsuitableEventException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks that all watches show every event once, in order and identically, and that progress is never ahead of events.
 * The history must contain all writes of the store, and each watch must include all keys, so that each revision has
 * events.
 *
 * <p>A {@code write} of {@code {key: value}} answers its revision. The value nil deletes the key; each other value is
 * written only once. A {@code watch} from a revision answers the received responses, in order:
 * {@code ["put", revision, key, value]}, {@code ["delete", revision, key]}, {@code ["progress", revision]}, or
 * {@code ["compacted", revision]} if the events before that revision can no longer be read.
 */
public final class WatchChecker implements Checker {

    private static final String PUT = "put";
    private static final String DELETE = "delete";
    private static final String PROGRESS = "progress";
    private static final String COMPACTED = "compacted";

    /**
     * The revision at which a watcher continues.
     *
     * @param from the first revision of its last watch
     * @param told the answer of that watch
     */
    public static long next(long from, List<?> told) {
        long next = from;
        for (Object one : told) {
            if (one instanceof List<?> list && list.size() > 1 && list.get(1) instanceof Long revision) {
                next = Math.max(next, list.getFirst().equals(COMPACTED) ? revision : revision + 1);
            }
        }
        return next;
    }

    @Override
    public String name() {
        return "watch";
    }

    @Override
    public Verdict check(History history) throws UnsuitableEventException {
        var writes = new ArrayList<Arguments>();
        var watches = new ArrayList<Arguments>();
        for (Operation operation : history.operations()) {
            var arguments = new Arguments(operation);
            switch (arguments.function()) {
                case "write" -> writes.add(arguments);
                case "watch" -> {
                    if (arguments.isAnswered()) {
                        watches.add(arguments);
                    }
                }
                default -> throw arguments.wrongFunction("write, watch");
            }
        }
        var shown = new ShownRevisions();
        for (Arguments watch : watches) {
            var violation = new Walk(watch, shown).violation();
            if (violation != null) {
                return violation;
            }
        }
        var violation = shown.violationBy(writes);
        if (violation != null) {
            return violation;
        }
        return shown.byRevision.isEmpty()
                ? new Verdict.Unknown(watches.size() + " watches were answered, but showed no event")
                : new Verdict.Valid(watches.size() + " watches showed " + shown.byRevision.size()
                        + " revisions, each once, in order and with the same events");
    }

    /** Checks the answer of one watch from the beginning to the end. */
    private static final class Walk {
        private final Arguments watch;
        private final ShownRevisions shown;

        /** The first revision that was not shown yet. */
        private long next;

        /** The events of the previous revision that were shown so far. */
        private List<List<?>> events = new ArrayList<>();

        Walk(Arguments watch, ShownRevisions shown) throws UnsuitableEventException {
            this.watch = watch;
            this.shown = shown;
            if (!(watch.asked() instanceof Long from)) {
                throw watch.wrongArgument("a revision");
            }
            this.next = from;
        }

        Verdict.@Nullable Invalid violation() throws UnsuitableEventException {
            for (Object one : watch.answeredList()) {
                if (!(one instanceof List<?> told && told.size() > 1 && told.get(1) instanceof Long revision)) {
                    throw watch.wrongAnswer("lists of a word, a revision, and more");
                }
                var violation = step(told, revision);
                if (violation != null) {
                    return violation;
                }
            }
            return endOfRevision();
        }

        private Verdict.@Nullable Invalid step(List<?> told, long revision) throws UnsuitableEventException {
            boolean isEvent = told.getFirst().equals(PUT) || told.getFirst().equals(DELETE);
            if (isEvent && !events.isEmpty() && revision == next - 1) {
                events.add(told);
                return null;
            }
            var different = endOfRevision();
            if (different != null) {
                return different;
            }
            return switch (String.valueOf(told.getFirst())) {
                case PUT, DELETE -> {
                    events.add(told);
                    yield revision == next++ ? null : outOfOrder(revision, next - 1);
                }
                case PROGRESS -> revision == next - 1 ? null : wrongProgress(revision);
                case COMPACTED -> {
                    long expected = next;
                    next = revision;
                    yield revision > expected
                            ? null
                            : wrong(
                                    "cancelled",
                                    "was cancelled by a compaction at " + revision + ", which leaves revision "
                                            + expected + " readable");
                }
                default -> throw watch.wrongAnswer("put, delete, progress or compacted");
            };
        }

        private Verdict.Invalid outOfOrder(long revision, long expected) {
            return revision < expected
                    ? wrong("twice", "showed revision " + revision + " again, after " + (expected - 1))
                    : wrong("lost", "skipped " + (revision - expected) + " revisions from " + expected + " on");
        }

        private Verdict.Invalid wrongProgress(long revision) {
            return revision >= next
                    ? wrong(
                            "progress ahead",
                            "reported progress up to " + revision + " before the events from " + next + " on")
                    : wrong("progress back", "reported progress up to " + revision + " after " + (next - 1));
        }

        /** Called when all events of a revision were shown. Compares them with those of other watches. */
        private Verdict.@Nullable Invalid endOfRevision() {
            if (events.isEmpty()) {
                return null;
            }
            var complete = new Shown(events, watch.operation());
            events = new ArrayList<>();
            Shown before = shown.byRevision.putIfAbsent(next - 1, complete);
            return before == null || before.events.equals(complete.events)
                    ? null
                    : Violations.violation(
                            "different",
                            "two watches showed different events of revision " + (next - 1) + ": " + before.events
                                    + " and " + complete.events,
                            before.watch,
                            complete.watch);
        }

        private Verdict.Invalid wrong(String kind, String what) {
            return Violations.violation(kind, "a watch " + what, watch.operation());
        }
    }

    /**
     * The events of a revision.
     *
     * @param watch the watch that showed them first
     */
    private record Shown(List<List<?>> events, Operation watch) {}

    /** The revisions that all watches together have shown. */
    private static final class ShownRevisions {
        private final Map<Long, Shown> byRevision = new TreeMap<>();

        /** Compares the events with the writes. */
        Verdict.@Nullable Invalid violationBy(List<Arguments> writes) throws UnsuitableEventException {
            Map<Object, Arguments> byValue = new HashMap<>();
            for (Arguments write : writes) {
                write.map().values().stream()
                        .filter(value -> value != null)
                        .forEach(value -> byValue.put(value, write));
                var events = write.answer() instanceof Long revision ? byRevision.get(revision) : null;
                if (events != null && events.events.stream().noneMatch(event -> isOf(write, event))) {
                    return Violations.violation(
                            "lost",
                            "an acknowledged write is not among the events of its revision",
                            write.operation(),
                            events.watch);
                }
            }
            for (Shown shown : byRevision.values()) {
                for (List<?> event : shown.events) {
                    var write = event.getFirst().equals(PUT) ? byValue.get(event.getLast()) : null;
                    boolean isKnown =
                            write != null && write.operation().outcome() != EventType.FAIL && isOf(write, event);
                    if (event.getFirst().equals(PUT) && !isKnown) {
                        return Violations.violation(
                                "never written", "a watch showed " + event + ", which was never written", shown.watch);
                    }
                }
            }
            return null;
        }

        /** Whether an event shows a value of this write. */
        private static boolean isOf(Arguments write, List<?> event) {
            return event.getFirst().equals(PUT)
                    && write.asked() instanceof Map<?, ?> asked
                    && event.getLast().equals(asked.get(event.get(2)));
        }
    }
}
