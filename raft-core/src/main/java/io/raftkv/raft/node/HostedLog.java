package io.raftkv.raft.node;

import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.storage.JournaledLog;
import io.raftkv.raft.storage.RaftStorage;
import io.raftkv.raft.storage.StorageException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * How the writes of a node with a {@link Host} become durable: in the host's journal, which is forced for all groups.
 *
 * <p>Nearly all writes only append a few entries. The consensus loop passes those straight to the journal, and the log
 * writer copies many of them to the node's own log at once, at the latest before it uses that log for anything else. All
 * other writes go through the log writer first, and nothing overtakes them.
 */
final class HostedLog {

    /** The log writer is woken when the node's own log lacks this much. */
    private static final long COPY_FROM_BYTES = 32 << 10;

    /** Bounds the memory if the log writer is slower than the journal. */
    private static final long MAX_UNCOPIED_BYTES = 256 << 10;

    private final Host host;
    private final RaftStorage storage;
    private final JournaledLog log;

    /** Entries that the journal was given, and the node's own log was not. */
    private final Queue<List<LogEntry>> uncopied = new ConcurrentLinkedQueue<>();

    private final AtomicLong uncopiedBytes = new AtomicLong();

    /** The writes that were left to the log writer, and that it has not passed to the journal yet. */
    private final AtomicInteger withWriter = new AtomicInteger();

    HostedLog(Host host, RaftStorage storage, JournaledLog log) {
        this.host = host;
        this.storage = storage;
        this.log = log;
    }

    /** Introduces the node to its host. */
    void join(Host.Guest guest) {
        host.admit(guest);
    }

    // For the consensus loop.

    /**
     * Passes a write straight to the journal if it may. Otherwise returns false, and the log writer must {@link #stage}
     * and {@link #commit} it.
     */
    boolean commitDirectly(LogWriter.Job.Write job, Runnable whenDurable) {
        var entries = new ArrayList<LogEntry>();
        boolean onlyAppends = true;
        for (Effects.Write write : job.writes()) {
            if (write instanceof Effects.Write.Append append) {
                entries.addAll(append.entries());
            } else {
                onlyAppends = false;
            }
        }
        long bytes = LogEntry.sizeOf(entries);
        if (!onlyAppends || withWriter.get() > 0 || uncopiedBytes.get() + bytes > MAX_UNCOPIED_BYTES) {
            withWriter.incrementAndGet();
            return false;
        }
        if (!entries.isEmpty()) {
            uncopiedBytes.addAndGet(bytes);
            uncopied.add(entries); // first, because the journal may then ask the node to settle these entries
        }
        host.commit(log.batchOf(entries), whenDurable);
        return true;
    }

    /** Whether the log writer should {@link #catchUp}. */
    boolean isBehind() {
        return uncopiedBytes.get() >= COPY_FROM_BYTES;
    }

    // For the log writer.

    /** Brings the node's own log up to date. Must be called after a job is taken, before it uses the storage. */
    void catchUp() {
        for (var entries = uncopied.poll(); entries != null; entries = uncopied.poll()) {
            log.copy(entries);
            uncopiedBytes.addAndGet(-LogEntry.sizeOf(entries));
        }
    }

    void stage(List<Effects.Write> writes) {
        log.write(writes);
    }

    /** Passes the {@code count} staged jobs to the journal. */
    void commit(int count, Runnable whenDurable) {
        host.commit(log.takeBatch(), whenDurable);
        withWriter.addAndGet(-count);
    }

    /** Called when all loops that write have stopped. The log no longer depends on the journal afterwards. */
    void leave() {
        try {
            catchUp();
            storage.sync();
            host.leave(null);
        } catch (RuntimeException failure) {
            host.leave(isGivenUp(failure) ? null : failure);
        }
    }

    /** A damaged log must never be used again, so the journal need not keep its entries, and the other groups go on. */
    private boolean isGivenUp(RuntimeException failure) {
        if (!(failure instanceof StorageException ofStorage && ofStorage.isLostData())) {
            return false;
        }
        try {
            log.giveUp();
            return true;
        } catch (IOException e) {
            failure.addSuppressed(e);
            return false;
        }
    }
}
