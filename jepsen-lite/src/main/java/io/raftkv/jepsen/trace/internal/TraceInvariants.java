package io.raftkv.jepsen.trace.internal;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks the five guarantees of the paper's Figure 3 on the steps of one run. Whether a guarantee is broken depends only
 * on terms and on the order of each server's own steps. The order among servers decides only which of two contradicting
 * steps is named, so a wrong clock or a missing line cannot make a correct Raft look wrong.
 */
public final class TraceInvariants {

    /** A broken guarantee, the step that is to blame, and what its server did, in words that follow its name. */
    public record Broken(String guarantee, TracedState step, String what) {
        public String text() {
            return Quotes.printable(step.server() + " breaks " + guarantee + ": it " + what);
        }
    }

    private record Position(long index, long term) {}

    /** The first step in which an entry was seen, and the term of the entry before it. */
    private record Stored(TracedLog.Entry entry, long previousTerm, TracedState step) {}

    /** The first step in which an entry was seen committed. That happened in {@code term} or earlier. */
    private record Committed(TracedLog.Entry entry, long term, TracedState step) {}

    private record Leader(String id, TracedState elected) {}

    /** The files of one server may be in any order, so a step is compared only with the previous one of its file. */
    private record Source(String id, String file) {}

    private final Map<Source, TracedState> latest = new HashMap<>();
    private final Map<String, TracedState> inHighestTerm = new HashMap<>();
    private final NavigableMap<Long, Leader> leaders = new TreeMap<>();
    private final Map<Position, Stored> stored = new HashMap<>();
    private final NavigableMap<Long, Committed> committed = new TreeMap<>();

    /** The last entry that was committed up to each term. By Log Matching, a log with that entry has all before it. */
    private final NavigableMap<Long, Committed> committedByTerm = new TreeMap<>();

    private @Nullable String amnesia;
    private @Nullable String missingCommand;

    /** Checks the next step of the server {@code id}. */
    public Optional<Broken> check(String id, TracedState step) {
        TracedState before = latest.put(new Source(id, step.place().file()), step);
        // Entries up to "kept" were checked in earlier steps, and those up to "wasCommitted" also as committed ones.
        long kept = before == null ? 0 : step.log().keptFrom(before.log());
        long wasCommitted = before == null ? 0 : Math.min(kept, before.commitIndex());
        // Entries that a server keeps behind a new snapshot have a new predecessor.
        boolean hasOtherSnapshot =
                before != null && !before.log().start().equals(step.log().start());
        long term = highestTerm(id, step);
        return leads(id, step)
                .or(() -> before == null ? Optional.empty() : onlyAppends(before, step, kept))
                .or(() -> stores(step, hasOtherSnapshot ? 0 : kept))
                .or(() -> before == null ? Optional.empty() : compacts(before, step, term))
                .or(() -> commits(step, wasCommitted, term));
    }

    public boolean hasLeader() {
        return !leaders.isEmpty();
    }

    public boolean hasCommitted() {
        return !committed.isEmpty();
    }

    /** Names the first step in which a server has lost both its term and its log. */
    public Optional<String> amnesia() {
        return Optional.ofNullable(amnesia);
    }

    /** Names the first step in which an entry lacks the command that it has in another step. */
    public Optional<String> missingCommand() {
        return Optional.ofNullable(missingCommand);
    }

    /**
     * The latest term in which the entries that a server commits can have been committed. Its current term may be lower,
     * because a crash can undo a term that was not yet on disk.
     */
    private long highestTerm(String id, TracedState step) {
        TracedState highest = inHighestTerm.merge(id, step, (old, next) -> next.term() >= old.term() ? next : old);
        if (amnesia == null && step.term() < highest.term() && step.log().lastIndex() == 0) {
            amnesia = step.place() + ": " + step.server() + " falls back from term " + highest.term() + " to term "
                    + step.term() + " and an empty log: it has lost its state, or the recording has several runs";
        }
        return highest.term();
    }

    /** Election Safety, and Leader Completeness for the entries that are known to be committed so far. */
    private Optional<Broken> leads(String id, TracedState step) {
        if (!step.isLeader()) {
            return Optional.empty();
        }
        Leader first = leaders.putIfAbsent(step.term(), new Leader(id, step));
        if (first == null) {
            return Optional.ofNullable(committedByTerm.lowerEntry(step.term()))
                    .flatMap(last -> has(step, last.getValue()));
        }
        return first.id().equals(id)
                ? Optional.empty()
                : broken("Election Safety", step, "leads term " + step.term() + ", but so does " + at(first.elected()));
    }

    /** Leader Append-Only. Replacing entries by a snapshot is not deleting them. */
    private static Optional<Broken> onlyAppends(TracedState before, TracedState step, long kept) {
        if (step.isStart() || !before.isLeader() || !step.isLeader() || before.term() != step.term()) {
            return Optional.empty();
        }
        TracedLog log = step.log();
        long from = Math.max(kept, before.log().start().index());
        List<TracedLog.Entry> old = before.log().between(from, before.log().lastIndex());
        List<TracedLog.Entry> now = log.between(from, log.lastIndex());
        for (int i = 0; i < old.size(); i++) {
            if (i == now.size() || now.get(i).contradicts(old.get(i))) {
                String what =
                        i == now.size() ? "deletes " + old.get(i) : "replaces " + old.get(i) + " with " + now.get(i);
                return broken("Leader Append-Only", step, what + " while it leads term " + step.term());
            }
        }
        return Optional.empty();
    }

    /** Log Matching. By induction, it is enough to compare each entry and the term of the entry before it. */
    private Optional<Broken> stores(TracedState step, long kept) {
        TracedLog log = step.log();
        long previous = log.at(Math.max(kept, log.start().index())).term();
        for (TracedLog.Entry entry : log.between(kept, log.lastIndex())) {
            var position = new Position(entry.index(), entry.term());
            Stored first = stored.get(position);
            if (first != null && first.entry().contradicts(entry)) {
                return broken(
                        "Log Matching",
                        step,
                        "stores " + entry + ", but " + at(first.step()) + " stores " + first.entry());
            }
            if (first != null && differ(first.previousTerm(), previous)) {
                return broken(
                        "Log Matching",
                        step,
                        "stores " + entry + " after an entry of term " + previous + ", but " + at(first.step())
                                + " stores it after an entry of term " + first.previousTerm());
            }
            if (first != null && (first.entry().command() == null) != (entry.command() == null)) {
                noteMissingCommand(entry, entry.command() == null ? step : first.step());
            }
            if (first == null || (first.entry().command() == null && entry.command() != null)) {
                stored.put(position, new Stored(entry, previous, step));
            }
            previous = entry.term();
        }
        return Optional.empty();
    }

    private void noteMissingCommand(TracedLog.Entry entry, TracedState without) {
        if (missingCommand == null) {
            missingCommand = without.place() + ": " + without.server() + " has no command in entry " + entry.index()
                    + ", unlike another line, so it was not compared: check that the server has not lost it";
        }
    }

    /** A snapshot that ends at an entry of the server's own log commits all entries up to it, even in a single step. */
    private Optional<Broken> compacts(TracedState before, TracedState step, long term) {
        TracedLog old = before.log();
        TracedLog.Entry end = step.log().start();
        if (end.index() <= old.start().index()
                || end.index() > old.lastIndex()
                || old.at(end.index()).contradicts(end)) {
            return Optional.empty();
        }
        Optional<Broken> broken = Optional.empty();
        for (TracedLog.Entry entry : old.between(before.commitIndex(), end.index())) {
            broken = broken.or(() -> commit(new Committed(entry, Math.max(term, end.term()), step), "commits "));
        }
        return broken;
    }

    /** State Machine Safety, and Leader Completeness for the leaders that are known so far. */
    private Optional<Broken> commits(TracedState step, long wasCommitted, long term) {
        TracedLog log = step.log();
        Optional<Broken> broken = log.start().term() == TracedLog.UNKNOWN_TERM
                ? Optional.empty()
                : commit(new Committed(log.start(), Math.max(term, log.start().term()), step), "has a snapshot up to ");
        for (TracedLog.Entry entry : log.between(wasCommitted, step.commitIndex())) {
            broken = broken.or(() -> commit(new Committed(entry, Math.max(term, entry.term()), step), "commits "));
        }
        return broken;
    }

    private Optional<Broken> commit(Committed commit, String verb) {
        TracedLog.Entry entry = commit.entry();
        Committed first = committed.putIfAbsent(entry.index(), commit);
        if (first != null && first.entry().contradicts(entry)) {
            return broken(
                    "State Machine Safety",
                    commit.step(),
                    verb + entry + ", but " + at(first.step()) + " has committed " + first.entry());
        }
        Committed other = first == null ? withTermOutOfOrder(entry) : null;
        if (other != null) {
            return broken(
                    "State Machine Safety",
                    commit.step(),
                    verb + entry + ", but " + at(other.step()) + " has committed " + other.entry()
                            + ", and the terms in a log never fall");
        }
        // Later terms need a record only if they commit further, so that the indexes rise with the terms.
        var known = committedByTerm.floorEntry(commit.term());
        if (known != null && known.getValue().entry().index() >= entry.index()) {
            return Optional.empty();
        }
        committedByTerm
                .tailMap(commit.term(), true)
                .values()
                .removeIf(later -> later.entry().index() <= entry.index());
        committedByTerm.put(commit.term(), commit);
        return leaders.tailMap(commit.term(), false).values().stream()
                .flatMap(leader -> has(leader.elected(), commit).stream())
                .findFirst();
    }

    /** A committed entry that cannot be in one log with this one. That also reveals entries that a snapshot hides. */
    private @Nullable Committed withTermOutOfOrder(TracedLog.Entry entry) {
        var earlier = committed.lowerEntry(entry.index());
        if (earlier != null && earlier.getValue().entry().term() > entry.term()) {
            return earlier.getValue();
        }
        var later = committed.higherEntry(entry.index());
        return later != null && later.getValue().entry().term() < entry.term() ? later.getValue() : null;
    }

    /** Leader Completeness. The leader of a later term has the entry even if it was elected before the commit. */
    private static Optional<Broken> has(TracedState elected, Committed commit) {
        TracedLog log = elected.log();
        TracedLog.Entry entry = commit.entry();
        boolean lacks = entry.index() > log.lastIndex()
                || (entry.index() >= log.start().index()
                        && differ(log.at(entry.index()).term(), entry.term()));
        return lacks
                ? broken(
                        "Leader Completeness",
                        elected,
                        "leads term " + elected.term() + " without " + entry + ", which " + at(commit.step())
                                + " has committed in term " + commit.term())
                : Optional.empty();
    }

    private static boolean differ(long term, long other) {
        return term != other && term != TracedLog.UNKNOWN_TERM && other != TracedLog.UNKNOWN_TERM;
    }

    private static String at(TracedState step) {
        return step.server() + " (" + step.place() + ")";
    }

    private static Optional<Broken> broken(String guarantee, TracedState step, String what) {
        return Optional.of(new Broken(guarantee, step, what));
    }
}
