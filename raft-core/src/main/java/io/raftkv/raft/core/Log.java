package io.raftkv.raft.core;

import java.util.ArrayList;
import java.util.List;

/**
 * The log of one server as the rules see it (P 5.3): the terms of all entries, the configurations among them, the
 * recent entries themselves, and the commit index. Older entries are on disk only, and entries that have been compacted
 * away are part of a snapshot (P 7).
 *
 * <p>This class checks these rules itself, whatever its callers do: {@code commitIndex} never decreases and never
 * passes the end of the log, terms never decrease along the log, a committed entry is never deleted, and only committed
 * entries are compacted away.
 */
public final class Log {

    private static final int SHOWN_ENTRIES = 8;

    private final long cacheBytes;
    private SnapshotMetadata snapshot;
    private TermRuns terms;
    private Configurations configurations;
    private RecentEntries recent;
    private long lastIndex;
    private long commitIndex;
    private long uncommittedBytes;

    /** The log found on disk. If it still begins with its first entry, {@code firstConfiguration} is in force there. */
    Log(PersistentState state, Configuration firstConfiguration, long cacheBytes) {
        this.cacheBytes = cacheBytes;
        this.snapshot = state.snapshot();
        checkNoGap(state);
        this.terms = new TermRuns(snapshot.lastIncluded(), state.termRuns());
        boolean isWhole = snapshot.equals(SnapshotMetadata.NONE);
        this.configurations = new Configurations(
                new ConfigurationEntry(startIndex(), isWhole ? firstConfiguration : snapshot.configuration()),
                state.configurations());
        this.lastIndex = state.lastLogIndex();
        this.recent = new RecentEntries(lastIndex + 1);
        this.commitIndex = knownCommitted(state);
        Invariants.check(
                commitIndex <= lastIndex,
                () -> "entries up to " + commitIndex + " are committed, but the log ends at " + lastIndex);
    }

    /**
     * The commit index after a restart. It is volatile (P Figure 2), but entries that were applied or are part of the
     * snapshot must have been committed. Only a leader can tell which later ones are.
     */
    private static long knownCommitted(PersistentState state) {
        return Math.max(state.committedIndex(), state.snapshot().lastIncluded().index());
    }

    /** No entry may be missing between the snapshot and the first entry (known bug log-snapshot-gap). */
    private static void checkNoGap(PersistentState state) {
        long end = state.snapshot().lastIncluded().index();
        long begin = state.termRuns().isEmpty()
                ? state.lastLogIndex() + 1
                : state.termRuns().getFirst().index();
        Invariants.check(begin == end + 1, () -> "the log begins at " + begin + ", but its snapshot ends at " + end);
    }

    // Where the log begins and ends.

    /** The snapshot that has replaced the beginning of the log. */
    public SnapshotMetadata snapshot() {
        return snapshot;
    }

    /** Index of the first entry after the snapshot, whether it exists yet or not. */
    public long firstIndex() {
        return startIndex() + 1;
    }

    private long startIndex() {
        return snapshot.lastIncluded().index();
    }

    /** Index of the last entry, 0 when there has never been one. */
    public long lastIndex() {
        return lastIndex;
    }

    /** Index and term of the last entry. */
    public LogPosition last() {
        return positionAt(lastIndex);
    }

    /** Index of the highest entry known to be committed (P Figure 2, volatile state). */
    public long commitIndex() {
        return commitIndex;
    }

    // What is in the log.

    /** The term of the entry at {@code index}, which must be in the log or be the last one before it; 0 for index 0. */
    public long termAt(long index) {
        Invariants.check(
                startIndex() <= index && index <= lastIndex,
                () -> "asked for the term at " + index + " of a log from " + firstIndex() + " to " + lastIndex);
        return terms.termAt(index);
    }

    /** Index and term of the entry at {@code index}, which must be in the log or be the last one before it. */
    public LogPosition positionAt(long index) {
        return new LogPosition(index, termAt(index));
    }

    /**
     * Whether the log contains an entry with this index and term. True for every entry before the log: it was
     * committed, so it is the same on every server.
     */
    public boolean contains(LogPosition position) {
        return position.index() < startIndex()
                || (position.index() <= lastIndex && termAt(position.index()) == position.term());
    }

    /**
     * The highest position at which this log may still agree with another log, which has an entry at {@code position}
     * that this log does not have. Terms never decrease along a log, so the other log has no higher term up to there:
     * entries with a higher term here cannot be shared, and a whole term is skipped at a time (P 5.3, end). If that
     * skips every entry, the shared ones have been compacted away. The result is then a position before the start of
     * this log, as it is when {@code position} itself lies there.
     */
    public LogPosition lastPossiblyShared(LogPosition position) {
        if (position.index() < startIndex()) {
            return position;
        }
        LogPosition highest = terms.lastAtMost(Math.min(position.index(), lastIndex), position.term());
        boolean isCompactedAway = highest.term() > position.term();
        return isCompactedAway ? new LogPosition(startIndex() - 1, position.term()) : highest;
    }

    /** The latest configuration in the log, which is in force (P 6), and the index of its entry. */
    public ConfigurationEntry configuration() {
        return configurations.latest();
    }

    /**
     * Whether {@code server} is a voter, or loses its vote only in a configuration that is not known to be committed.
     */
    boolean mayHaveVoter(long server) {
        return configurations.mayHaveVoter(server, commitIndex);
    }

    /** The metadata of a snapshot of everything up to {@code index}, which must be committed. */
    public SnapshotMetadata snapshotAt(long index) {
        Invariants.check(
                index <= commitIndex,
                () -> "a snapshot up to " + index + " would hold more than is committed, which is " + commitIndex);
        return new SnapshotMetadata(positionAt(index), configurations.asOf(index));
    }

    /** Whether the entry at {@code index} is in memory. */
    public boolean isInMemory(long index) {
        return recent.contains(index);
    }

    /**
     * Entries from {@code fromIndex}, which is in memory, to {@code toIndex}: at least one, and otherwise no more than
     * {@code maxBytes} of {@link LogEntry#sizeInBytes()}.
     */
    public List<LogEntry> entries(long fromIndex, long toIndex, long maxBytes) {
        return recent.entries(fromIndex, toIndex, maxBytes);
    }

    /** Bytes of the entries in memory that are not known to be committed. */
    public long uncommittedBytes() {
        return uncommittedBytes;
    }

    /** The first position of each run of entries of one term, for comparing logs. */
    public List<LogPosition> termRuns() {
        return terms.asList();
    }

    // What changes the log.

    /** Appends an entry after the last one. */
    void append(LogEntry entry, Effects effects) {
        Invariants.check(
                entry.index() == lastIndex + 1, () -> "entry " + entry.position() + " cannot follow " + last());
        terms.append(entry.position());
        recent.append(entry);
        if (entry.type() == EntryType.CONFIGURATION) {
            configurations.append(entry.index(), Configuration.decode(entry.payload()));
        }
        lastIndex = entry.index();
        uncommittedBytes += entry.sizeInBytes();
        effects.append(entry);
    }

    /**
     * Makes the log contain {@code entries}, which follow an entry that it contains (P Figure 2, AppendEntries 3. and
     * 4.). Entries that are already in the log stay, and so do those after them: the request may be old, and later
     * entries may have been acknowledged since (known bug duplicated-append).
     */
    void reconcile(List<LogEntry> entries, Effects effects) {
        for (LogEntry entry : entries) {
            if (contains(entry.position())) {
                continue;
            }
            if (entry.index() <= lastIndex) {
                effects.fired(Rule.APPEND_ENTRIES_3);
                truncate(entry.index(), effects); // 3. conflicts: same index, other term
            }
            effects.fired(Rule.APPEND_ENTRIES_4);
            append(entry, effects); // 4.
        }
    }

    private void truncate(long fromIndex, Effects effects) {
        Invariants.check(
                fromIndex > commitIndex,
                () -> "asked to delete entries from " + fromIndex + ", but they are committed up to " + commitIndex);
        for (long index = Math.max(fromIndex, recent.firstIndex()); index <= lastIndex; index++) {
            uncommittedBytes -= recent.get(index).sizeInBytes();
        }
        terms.truncate(fromIndex);
        configurations.truncate(fromIndex);
        recent.truncate(fromIndex);
        lastIndex = fromIndex - 1;
        effects.truncate(fromIndex);
    }

    /** Raises {@code commitIndex} to {@code index}, unless it is as high already. */
    void commitUpTo(long index, Effects effects) {
        if (index <= commitIndex) {
            return;
        }
        Invariants.check(index <= lastIndex, () -> "asked to commit " + index + " of a log that ends at " + lastIndex);
        for (long i = Math.max(commitIndex + 1, recent.firstIndex()); i <= index; i++) {
            uncommittedBytes -= recent.get(i).sizeInBytes();
        }
        commitIndex = index;
        effects.committed(index);
        while (recent.bytes() > cacheBytes && recent.firstIndex() <= commitIndex) {
            recent.evictFirst();
        }
    }

    /**
     * Discards the entries up to {@code index}. They must be committed, and their effects durable in the state machine
     * (P 7).
     */
    void compact(long index, Effects effects) {
        if (index <= startIndex()) {
            return;
        }
        snapshot = snapshotAt(index);
        terms.compact(snapshot.lastIncluded(), lastIndex);
        configurations.compact(index);
        recent.evictTo(index);
        effects.fired(Rule.COMPACT_LOG);
        effects.compact(snapshot);
    }

    /**
     * Discards the whole log and continues after a snapshot that reaches beyond this server's commit index (P Figure
     * 13, 7.). The terms and configurations of the discarded entries are discarded, too, whatever their indexes (known
     * bug config-after-remote-snapshot).
     */
    void reset(SnapshotMetadata newSnapshot, Effects effects) {
        long index = newSnapshot.lastIncluded().index();
        Invariants.check(
                index > commitIndex,
                () -> "asked to replace the log by a snapshot up to " + index + ", but " + commitIndex
                        + " is committed already");
        snapshot = newSnapshot;
        terms = new TermRuns(newSnapshot.lastIncluded(), List.of());
        configurations = new Configurations(new ConfigurationEntry(index, newSnapshot.configuration()), List.of());
        recent = new RecentEntries(index + 1);
        uncommittedBytes = 0;
        lastIndex = index;
        commitIndex = index;
        effects.reset(newSnapshot);
        effects.committed(index);
    }

    /** The commit index and the last entries. An entry that is not in memory is shown by its position only. */
    @Override
    public String toString() {
        var shown = new ArrayList<String>();
        if (startIndex() > 0) {
            shown.add("snapshot to " + snapshot.lastIncluded());
        }
        long first = Math.max(firstIndex(), lastIndex - SHOWN_ENTRIES + 1);
        if (first > firstIndex()) {
            shown.add((first - firstIndex()) + " more");
        }
        for (long index = first; index <= lastIndex; index++) {
            shown.add(String.valueOf(isInMemory(index) ? recent.get(index) : positionAt(index)));
        }
        return "log " + shown + " commitIndex=" + commitIndex;
    }
}
