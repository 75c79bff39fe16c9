package io.raftkv.raft.internal.node;

import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.node.ApplyException;
import io.raftkv.raft.node.InMemoryStateMachine.State;
import io.raftkv.raft.node.Queryable;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.StoredStateMachine;
import io.raftkv.raft.node.VersionedState;
import io.raftkv.raft.storage.StorageException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns log entries into calls of a state: it applies a command under the version in force, migrates, or skips. Its {@link
 * StoredStateMachine} makes the calls that change the state one at a time; any thread may make the others.
 */
public final class StateRunner<R> {
    private static final Logger LOG = LoggerFactory.getLogger(StoredStateMachine.class);

    private record Context(long index, int version) implements VersionedState.Context {}

    /** Replaces, converts or closes the state. */
    public interface Change<E extends Exception> {
        void run() throws E;
    }

    private final State<R> state;
    private final int minVersion;
    private final int maxVersion;

    /** Concurrent queries share it. */
    private final ReadWriteLock replacement = new ReentrantReadWriteLock();

    private volatile boolean isReadable = true;
    private volatile StateHeader header = StateHeader.NONE;
    private volatile StateHeader durableHeader = StateHeader.NONE;
    private volatile Set<String> toSkip = Set.of();
    private volatile Runnable persist = () -> {};

    public StateRunner(State<R> state) {
        this.state = state;
        this.minVersion = state instanceof VersionedState<R> versioned ? versioned.minVersion() : 1;
        this.maxVersion = state instanceof VersionedState<R> versioned ? versioned.maxVersion() : 1;
        if (minVersion < 1 || maxVersion < minVersion) {
            throw new IllegalArgumentException("the state has minVersion " + minVersion + " and maxVersion "
                    + maxVersion + ", but versions begin at 1, and the first must not exceed the second");
        }
    }

    /** The runner of this state machine. */
    public static <R> StateRunner<R> of(StoredStateMachine<R> machine) {
        return machine.runner;
    }

    /** The version in force, at least 1. */
    public int version() {
        return Math.max(1, header.version());
    }

    /** What a leader needs to know for a switch. */
    public VersionSwitch.Member versions() {
        return new VersionSwitch.Member(header.version(), durableHeader.version(), maxVersion);
    }

    /** The ids of all entries that were skipped. */
    public List<String> skipped() {
        return header.skipped();
    }

    /** Sets the {@linkplain ApplyException#entryId ids} of the entries that are not to be applied. */
    public void skip(Set<String> entryIds) {
        toSkip = Set.copyOf(entryIds);
    }

    /** Sets what begins to save the state after a switch or a skipped entry. It must not block. */
    public void persistWith(Runnable action) {
        persist = action;
        if (!header.equals(durableHeader)) {
            action.run();
        }
    }

    /** Lets a state that has never run begin at this version, as the first one of a cluster. */
    public void beginAt(int version) {
        requireSupported(version);
        if (version > 1 && state instanceof VersionedState<R> versioned) {
            use(header.withVersion(minVersion));
            try {
                while (version() < version) {
                    switchTo(version() + 1, versioned);
                }
            } catch (Exception e) {
                throw new IllegalStateException(
                        "the migration of the new state to version " + (version() + 1) + " threw " + e, e);
            }
            durableHeader = header;
        }
    }

    /** Takes over the version and the skipped entries, together with the other's state. */
    public void continueFrom(StateRunner<?> other) {
        use(other.header);
    }

    /** Returns null for a switch and for a skipped entry. */
    public @Nullable R apply(LogEntry entry) {
        ByteBuffer payload = entry.payload().duplicate();
        if (!(state instanceof VersionedState<R> versioned)) {
            return state.apply(payload);
        }
        boolean isSkipped = !toSkip.isEmpty() && toSkip.contains(ApplyException.idOf(entry));
        OptionalInt target = VersionSwitch.in(payload);
        boolean switches = !isSkipped && target.orElse(0) == header.version() + 1;
        if (switches && target.orElseThrow() > maxVersion) {
            throw cannotSwitch(entry, target.orElseThrow());
        }
        requireSupported(switches ? target.orElseThrow() : version());
        try {
            if (isSkipped) {
                skipEntry(entry, versioned);
            } else if (switches) {
                switchTo(target.orElseThrow(), versioned);
                LOG.info("the application's version is now in force version={} index={}", version(), entry.index());
            } else if (target.isEmpty()) {
                return versioned.apply(payload, new Context(entry.index(), version()));
            }
            return null;
        } catch (Exception | Error e) {
            isReadable = false;
            throw new ApplyException(entry, e);
        }
    }

    private StorageException cannotSwitch(LogEntry entry, int target) {
        String id = ApplyException.idOf(entry);
        return new StorageException(
                "this program is too old for log entry " + id + ", which switches the application from version "
                        + version() + " to " + target
                        + ". If that migration has failed on every server, start them all with skipEntry(\"" + id
                        + "\"). Otherwise start a later release of the program");
    }

    private void skipEntry(LogEntry entry, VersionedState<R> versioned) {
        if (VersionSwitch.in(entry.payload()).isEmpty()) {
            versioned.skip(entry.payload().duplicate());
        }
        header = header.withSkipped(ApplyException.idOf(entry));
        LOG.warn("skipped a log entry, as skipEntry has ordered entry={}", ApplyException.idOf(entry));
        persist.run();
    }

    private void switchTo(int version, VersionedState<R> versioned) throws Exception {
        withoutQueries(() -> {
            if (version > 1) {
                versioned.migrate(version);
            }
            use(header.withVersion(version));
        });
        persist.run();
    }

    public StateHeader header() {
        return header;
    }

    public void use(StateHeader next) {
        int version = Math.max(1, next.version());
        requireSupported(version);
        if (state instanceof VersionedState<R> versioned) {
            versioned.useVersion(version);
        }
        header = next;
    }

    public void markDurable(StateHeader saved) {
        durableHeader = saved;
    }

    private void requireSupported(int version) {
        requireSupported(version, minVersion, maxVersion);
    }

    /** Throws a {@link StorageException} that says what to do, unless a program for these versions can run the one in force. */
    public static void requireSupported(int version, int min, int max) {
        if (version > max) {
            throw new StorageException("this program is too old: the application's data has version " + version
                    + ", and its state supports only up to version " + max
                    + ". Start a later release of the program, or raise its maxVersion");
        }
        if (version < min) {
            throw new StorageException("this program is too new: the application's data has version " + version
                    + ", and its state needs at least version " + min
                    + ". First run a release that supports both on all servers; create a new cluster with init");
        }
    }

    /** Waits for the concurrent queries. If the change fails, no later one is answered. */
    public <E extends Exception> void withoutQueries(Change<E> change) throws E {
        replacement.writeLock().lock();
        try {
            isReadable = false;
            change.run();
            isReadable = true;
        } finally {
            replacement.writeLock().unlock();
        }
    }

    /** Waits for the concurrent queries, and refuses later ones. */
    public void endQueries() {
        replacement.writeLock().lock();
        try {
            isReadable = false;
        } finally {
            replacement.writeLock().unlock();
        }
    }

    /** Evaluates a {@linkplain Queryable#allowsConcurrentQueries concurrent query} on this thread. */
    public <T> T query(Supplier<T> question) {
        replacement.readLock().lock();
        try {
            if (!isReadable) {
                throw new RaftException.Stopped("the state has failed, or is closed");
            }
            return question.get();
        } finally {
            replacement.readLock().unlock();
        }
    }
}
