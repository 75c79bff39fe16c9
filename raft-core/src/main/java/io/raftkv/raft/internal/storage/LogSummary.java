package io.raftkv.raft.internal.storage;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.ConfigurationEntry;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.SnapshotMetadata;
import io.raftkv.raft.core.TermRuns;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A description of the log that is kept in memory: its first and last index, the terms of its entries, and its
 * configurations. These are always changed together, so that no configuration outlives its entry (known bug
 * config-survives-truncation).
 *
 * <p>Used by one thread.
 */
final class LogSummary {
    private TermRuns termRuns = new TermRuns(LogPosition.ORIGIN, List.of());
    private final ArrayList<ConfigurationEntry> configurations = new ArrayList<>();
    private SnapshotMetadata snapshot = SnapshotMetadata.NONE;
    private long lastIndex;

    /** Adds the next entry, which has this term. */
    void append(long term) {
        lastIndex++;
        termRuns.append(new LogPosition(lastIndex, term));
    }

    /**
     * The last entry is a configuration.
     *
     * @throws IllegalArgumentException if the payload is not a configuration, or has a later format
     */
    void noteConfiguration(ByteBuffer payload) {
        configurations.add(new ConfigurationEntry(lastIndex, Configuration.decode(payload)));
    }

    /** Removes the entry at {@code fromIndex} and all later ones. */
    void truncate(long fromIndex) {
        lastIndex = Math.min(lastIndex, fromIndex - 1);
        termRuns.truncate(fromIndex);
        while (!configurations.isEmpty() && configurations.getLast().index() >= fromIndex) {
            configurations.removeLast();
        }
    }

    /** Removes the entries up to the end of the snapshot, which must be in the log. */
    void compact(SnapshotMetadata newSnapshot) {
        snapshot = newSnapshot;
        termRuns.compact(snapshot.lastIncluded(), lastIndex);
        configurations.removeIf(
                entry -> entry.index() <= snapshot.lastIncluded().index());
    }

    /** Removes all entries. The next one will follow the snapshot. */
    void reset(SnapshotMetadata newSnapshot) {
        snapshot = newSnapshot;
        lastIndex = snapshot.lastIncluded().index();
        termRuns = new TermRuns(snapshot.lastIncluded(), List.of());
        configurations.clear();
    }

    /** The snapshot that the log begins after. */
    SnapshotMetadata snapshot() {
        return snapshot;
    }

    /** Index of the last entry, or of the snapshot's last entry if the log is empty. */
    long lastIndex() {
        return lastIndex;
    }

    /** Term of the last entry, or of the snapshot's last entry if the log is empty. */
    long lastTerm() {
        return termRuns.termAt(lastIndex);
    }

    /** Term of the entry at {@code index}, which must be in the log or the last one of the snapshot. */
    long termAt(long index) {
        return termRuns.termAt(index);
    }

    /** See {@link io.raftkv.raft.core.PersistentState#termRuns()}. */
    List<LogPosition> termRuns() {
        return termRuns.asList();
    }

    /** See {@link io.raftkv.raft.core.PersistentState#configurations()}. */
    List<ConfigurationEntry> configurations() {
        return List.copyOf(configurations);
    }
}
