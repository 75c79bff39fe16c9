package io.raftkv.raft.node;

import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.storage.Journal;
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
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * How the writes of a node with a {@link Host} become durable: in the host's journal, where one fsync serves all groups.
 *
 * <p>Nearly all writes only append a few entries. The consensus loop passes those straight to the journal, and the log
 * writer copies many of them to the node's own log at once, at the latest before it uses that log for anything else. All
 * other writes go through the log writer first, and nothing overtakes them.
 */
final class HostedLog implements DurableLog {

    /** The log writer is woken when the node's own log lacks this much. */
    private static final long COPY_FROM_BYTES = 32 << 10;

    /** Bounds the memory if the log writer is slower than the journal. */
    private static final long MAX_UNCOPIED_BYTES = 256 << 10;

    private final Host host;
    private final RaftStorage storage;
    private final JournaledLog log;
    private final LongSupplier clock;
    private final RaftMetrics metrics;

    /** Entries that the journal was given, and the node's own log was not. */
    private final Queue<List<LogEntry>> uncopied = new ConcurrentLinkedQueue<>();

    private final AtomicLong uncopiedBytes = new AtomicLong();

    /** The writes that were left to the log writer, and that it has not passed to the journal yet. */
    private final AtomicInteger withWriter = new AtomicInteger();

    HostedLog(Host host, RaftStorage storage, JournaledLog log, LongSupplier clock, RaftMetrics metrics) {
        this.host = host;
        this.storage = storage;
        this.log = log;
        this.clock = clock;
        this.metrics = metrics;
    }

    /** Introduces the node to its host. */
    @Override
    public void start(Runnable wakeNode, Consumer<Runnable> syncStorage) {
        host.admit(new Host.Guest() {
            @Override
            public void heartbeatsChanged() {
                wakeNode.run();
            }

            @Override
            public void settle(Runnable done) {
                syncStorage.accept(done);
            }
        });
    }

    @Override
    public boolean commitDirectly(LogWriter.Job.Write job, Runnable acknowledge) {
        long begin = clock.getAsLong();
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
        commit(log.batchOf(entries), 1, begin, acknowledge);
        return true;
    }

    @Override
    public boolean isBehind() {
        return uncopiedBytes.get() >= COPY_FROM_BYTES;
    }

    @Override
    public void catchUp() {
        for (var entries = uncopied.poll(); entries != null; entries = uncopied.poll()) {
            log.copy(entries);
            uncopiedBytes.addAndGet(-LogEntry.sizeOf(entries));
        }
    }

    @Override
    public void write(List<Effects.Write> writes) {
        log.write(writes);
    }

    @Override
    public void fsync(int jobs, long begin, Runnable acknowledge) {
        commit(log.takeBatch(), jobs, begin, acknowledge);
        withWriter.addAndGet(-jobs);
    }

    private void commit(Journal.Batch batch, int jobs, long begin, Runnable acknowledge) {
        host.commit(batch, () -> {
            metrics.fsynced(clock.getAsLong() - begin, jobs);
            acknowledge.run();
        });
    }

    /** The fsyncs of the journal belong to no single node. */
    @Override
    public long fsyncNanos() {
        return 0;
    }

    @Override
    public void close() {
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
