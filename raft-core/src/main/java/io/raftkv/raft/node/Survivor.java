package io.raftkv.raft.node;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.PersistentState;
import io.raftkv.raft.internal.storage.MarkerFile;
import io.raftkv.raft.internal.storage.RaftStorage;
import io.raftkv.raft.snapshot.Snapshot;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.raft.storage.StorageOptions;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;

/** The data of a stopped server whose cluster has lost its majority; see {@link RecoverCluster}. For use by one thread. */
public final class Survivor implements AutoCloseable {
    private static final long BATCH_BYTES = 4 << 20;
    static final StorageOptions WITHOUT_PREALLOCATION = new StorageOptions(StorageOptions.DEFAULTS.segmentBytes(), 1);

    private final Identity identity;
    private final RaftStorage storage;
    private final StateMachine<?> stateMachine;
    private final PersistentState state;

    /** The last entry that has been applied or skipped. */
    private long position;

    /** The last command that has been applied. */
    private long appliedIndex;

    private Survivor(Identity identity, RaftStorage storage, StateMachine<?> stateMachine, long stored) {
        this.identity = identity;
        this.storage = storage;
        this.stateMachine = stateMachine;
        this.state = storage.recovered(stored);
        if (stored < state.committedIndex()) {
            stateMachine.install(state.committedIndex());
        }
        this.position = state.committedIndex();
        this.appliedIndex = position;
    }

    /**
     * Opens the data as its server would. No server may be started with it after {@link #applyAll}, because the state
     * machine then contains entries that may never be committed. So work on a copy.
     *
     * @param stateMachine with the state that belongs to this log; no other method of it has been called
     * @throws StorageException if the data is damaged, in use, belongs to another server, or is known to differ from that of a majority
     */
    public static Survivor open(Disk disk, Identity identity, StateMachine<?> stateMachine) {
        MarkerFile.INCOMPLETE.requireAbsent(disk);
        MarkerFile.DIVERGED.requireAbsent(disk);
        var storage = RaftStorage.open(disk, identity, WITHOUT_PREALLOCATION);
        try {
            return new Survivor(identity, storage, stateMachine, stateMachine.appliedIndex());
        } catch (RuntimeException | Error e) {
            storage.close();
            throw e;
        }
    }

    /**
     * This survivor's state machine with the log of a server whose own state is lost. May apply committed entries, to reach the
     * start of that log. Call it before {@link #applyAll}, and let only one of the two survivors apply entries afterwards.
     *
     * @return empty if that log begins after the end of this one, or lacks an entry that this state contains
     * @throws StorageException if that log is damaged
     */
    public Optional<Survivor> withLogOf(Disk disk, Identity identity) {
        var other = RaftStorage.open(disk, identity, WITHOUT_PREALLOCATION);
        try {
            PersistentState its = other.recovered(0);
            LogPosition start = its.snapshot().lastIncluded();
            if (contains(start)) {
                applyUpTo(start.index(), index -> {}); // a snapshot has only committed entries
                if (position <= its.lastLogIndex() && positionAt(its, position).equals(positionAt(position))) {
                    return Optional.of(new Survivor(identity, other, stateMachine, position));
                }
            }
        } catch (RuntimeException | Error e) {
            other.close();
            throw e;
        }
        other.close();
        return Optional.empty();
    }

    /**
     * The end of a log that is not open.
     *
     * @throws StorageException if it is damaged
     */
    public static LogPosition lastEntryOf(Disk disk, Identity identity) {
        try (var storage = RaftStorage.open(disk, identity, WITHOUT_PREALLOCATION)) {
            PersistentState state = storage.recovered(0);
            return positionAt(state, state.lastLogIndex());
        }
    }

    /** The end of the log. */
    public LogPosition lastEntry() {
        return positionAt(state.lastLogIndex());
    }

    /** The last entry that the data shows to be committed. Later ones may be committed, too. */
    public LogPosition lastCommitted() {
        return positionAt(state.committedIndex());
    }

    /** Whether its server has stopped because the others had lost committed entries. */
    boolean hasLostWrites() {
        return storage.has(MarkerFile.LOST_WRITES);
    }

    /** The latest configuration in the log; {@link Configuration#NONE} if it has none. */
    public Configuration configuration() {
        return state.configurations().isEmpty()
                ? state.snapshot().configuration()
                : state.configurations().getLast().configuration();
    }

    /** A sentence for the report of a recovery, if this server had no vote according to its own log. */
    public Optional<String> roleWarning() {
        Configuration last = configuration();
        long id = identity.serverId();
        if (last.members().isEmpty() || last.isVoter(id)) {
            return Optional.empty();
        }
        return Optional.of("server " + Long.toHexString(id)
                + (last.contains(id) ? " was a learner" : " had been removed, or had not joined yet")
                + ", so writes were acknowledged without it, and it may be far behind");
    }

    /** The ids of the server and the cluster that this data belongs to. */
    public Identity identity() {
        return identity;
    }

    Map<Long, Long> nonces() {
        return storage.participants().nonces();
    }

    /** Whether this log has an entry, or a snapshot has replaced the entry at its index. */
    public boolean contains(LogPosition entry) {
        return entry.index() < state.snapshot().lastIncluded().index()
                || (entry.index() <= state.lastLogIndex()
                        && positionAt(entry.index()).equals(entry));
    }

    private LogPosition positionAt(long index) {
        return positionAt(state, index);
    }

    private static LogPosition positionAt(PersistentState state, long index) {
        long term = state.snapshot().lastIncluded().term();
        for (LogPosition run : state.termRuns()) {
            term = run.index() <= index ? run.term() : term;
        }
        return new LogPosition(index, term);
    }

    /**
     * Applies all commands in the log, committed or not. Needs memory for a few MiB of them.
     *
     * @param progress receives the index of the last entry after each batch
     */
    public void applyAll(LongConsumer progress) {
        applyUpTo(state.lastLogIndex(), progress);
    }

    /** Like {@link #applyAll}, but stops after the entry with this index. */
    public void applyUpTo(long index, LongConsumer progress) {
        while (position < Math.min(index, state.lastLogIndex())) {
            var entries = storage.read(position + 1, index, BATCH_BYTES);
            var commands = entries.stream()
                    .filter(entry -> entry.type() == EntryType.COMMAND)
                    .toList();
            if (!commands.isEmpty()) {
                stateMachine.apply(commands, awaited -> false);
                appliedIndex = commands.getLast().index();
            }
            position = entries.getLast().index();
            progress.accept(position);
        }
    }

    /** The last entry that the state machine is known to contain. */
    public LogPosition lastApplied() {
        return positionAt(appliedIndex);
    }

    /** Gives the state to a new server. */
    void copyTo(RecoverCluster.NewServer server) {
        if (appliedIndex > 0) {
            try (var snapshot = stateMachine.snapshot()) {
                transfer(snapshot, server.stateMachine());
            }
            server.stateMachine().install(appliedIndex);
        }
    }

    private static void transfer(Snapshot snapshot, StateMachine<?> target) {
        long total = snapshot.manifest().totalBytes();
        var buffer = ByteBuffer.allocate((int) Math.min(total, BATCH_BYTES));
        try (var receiver = target.receive(snapshot.manifest())) {
            for (long offset = receiver.offset(); offset < total; offset += buffer.limit()) {
                snapshot.read(offset, buffer.clear().limit((int) Math.min(total - offset, BATCH_BYTES)));
                receiver.write(buffer.flip());
            }
            receiver.complete();
        }
    }

    /** Releases the disk. */
    @Override
    public void close() {
        storage.close();
    }
}
