package io.raftkv.raft.world;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.ConfigurationEntry;
import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.PersistentState;
import io.raftkv.raft.core.SnapshotMetadata;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * What a server has on its disk: term, vote, a snapshot and the log after it. {@link Effects.Write}s change it.
 *
 * <p>The state machine is the simplest there is: its state is the list of all commands.
 */
public final class ModelDisk {

    /** The commands in every snapshot that was sent, by its last entry. A snapshot's files travel outside the core. */
    private final Map<LogPosition, List<ByteBuffer>> sentSnapshots;

    private long currentTerm;
    private long votedFor;
    private SnapshotMetadata snapshot = SnapshotMetadata.NONE;
    private List<ByteBuffer> snapshotCommands = List.of();
    private List<LogEntry> log = new ArrayList<>();

    /** Whether it refuses a second vote in a term, as the library's storage does. */
    private final boolean guardsVote;

    ModelDisk(Map<LogPosition, List<ByteBuffer>> sentSnapshots, boolean guardsVote) {
        this.sentSnapshots = sentSnapshots;
        this.guardsVote = guardsVote;
    }

    /**
     * Carries out a write.
     *
     * @throws IllegalStateException if the write does not fit what is on the disk
     */
    void write(Effects.Write write) {
        switch (write) {
            case Effects.Write.TermAndVote(long newTerm, long newVote) -> {
                require(newTerm >= currentTerm, write);
                require(!guardsVote || newTerm > currentTerm || votedFor == 0 || votedFor == newVote, write);
                currentTerm = newTerm;
                votedFor = newVote;
            }
            case Effects.Write.Truncate(long fromIndex) -> {
                require(fromIndex > startIndex() && fromIndex <= lastIndex(), write);
                log.removeIf(entry -> entry.index() >= fromIndex);
            }
            case Effects.Write.Append(var entries) -> {
                for (LogEntry entry : entries) {
                    require(entry.index() == lastIndex() + 1, write);
                    log.add(entry);
                }
            }
            case Effects.Write.Compact(var newSnapshot) -> {
                long index = newSnapshot.lastIncluded().index();
                require(index > startIndex() && index <= lastIndex(), write);
                require(position(index).equals(newSnapshot.lastIncluded()), write);
                snapshotCommands = commandsUpTo(index);
                log.removeIf(entry -> entry.index() <= index);
                snapshot = newSnapshot;
            }
            case Effects.Write.Reset(var newSnapshot) -> {
                log.clear();
                snapshot = newSnapshot;
                snapshotCommands = sentSnapshots.getOrDefault(newSnapshot.lastIncluded(), List.of());
            }
        }
    }

    private void require(boolean holds, Effects.Write write) {
        if (!holds) {
            throw new IllegalStateException(write + " does not fit a log from " + (startIndex() + 1) + " to "
                    + lastIndex() + ", term " + currentTerm + ", vote " + votedFor);
        }
    }

    /** The state that a server finds when it starts; its state machine contains everything up to {@code appliedIndex}. */
    PersistentState state(long appliedIndex) {
        var termRuns = new ArrayList<LogPosition>();
        var configurations = new ArrayList<ConfigurationEntry>();
        for (LogEntry entry : log) {
            if (termRuns.isEmpty() || termRuns.getLast().term() != entry.term()) {
                termRuns.add(entry.position());
            }
            if (entry.type() == EntryType.CONFIGURATION) {
                configurations.add(new ConfigurationEntry(entry.index(), Configuration.decode(entry.payload())));
            }
        }
        return new PersistentState(
                currentTerm, votedFor, snapshot, termRuns, lastIndex(), configurations, appliedIndex);
    }

    ModelDisk copy() {
        var copy = new ModelDisk(sentSnapshots, guardsVote);
        copy.currentTerm = currentTerm;
        copy.votedFor = votedFor;
        copy.snapshot = snapshot;
        copy.snapshotCommands = snapshotCommands;
        copy.log = new ArrayList<>(log);
        return copy;
    }

    /** Latest term the server has seen. */
    public long currentTerm() {
        return currentTerm;
    }

    /** The candidate that received the server's vote in that term, 0 for none. */
    public long votedFor() {
        return votedFor;
    }

    /** The snapshot that has replaced the beginning of the log. */
    public SnapshotMetadata snapshot() {
        return snapshot;
    }

    /** Index of the last entry that the snapshot has replaced, 0 if there is no snapshot. */
    public long startIndex() {
        return snapshot.lastIncluded().index();
    }

    /** Index of the last entry. */
    public long lastIndex() {
        return startIndex() + log.size();
    }

    /** All entries after the snapshot, ascending. */
    public List<LogEntry> log() {
        return Collections.unmodifiableList(log);
    }

    LogEntry entry(long index) {
        return log.get((int) (index - startIndex() - 1));
    }

    LogPosition position(long index) {
        return index == startIndex() ? snapshot.lastIncluded() : entry(index).position();
    }

    /** Whether this entry is on the disk. */
    public boolean contains(LogPosition position) {
        return position.index() > startIndex()
                && position.index() <= lastIndex()
                && position(position.index()).equals(position);
    }

    /** Whether this entry is on the disk, or the snapshot has replaced it. */
    boolean covers(LogPosition position) {
        return position.index() < startIndex() || position.equals(snapshot.lastIncluded()) || contains(position);
    }

    /** The commands up to {@code index}, in order: the state of a state machine that has applied them. */
    public List<ByteBuffer> commandsUpTo(long index) {
        var commands = new ArrayList<>(snapshotCommands);
        for (LogEntry entry : log) {
            if (entry.index() <= index && entry.type() == EntryType.COMMAND) {
                commands.add(entry.payload());
            }
        }
        return commands;
    }

    /** The entries that a leader asks for: no more than it wants, but at least one, unless they were truncated. */
    public List<LogEntry> entries(Effects.ReadEntries request) {
        var entries = new ArrayList<LogEntry>();
        long bytes = 0;
        long last = Math.min(request.lastIndex(), lastIndex());
        for (long index = request.fromIndex(); index > startIndex() && index <= last; index++) {
            bytes += entry(index).sizeInBytes();
            if (bytes > request.maxBytes() && !entries.isEmpty()) {
                break;
            }
            entries.add(entry(index));
        }
        return entries;
    }
}
