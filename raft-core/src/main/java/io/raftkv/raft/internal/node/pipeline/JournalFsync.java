package io.raftkv.raft.internal.node.pipeline;

import io.raftkv.raft.core.Effects;
import io.raftkv.raft.internal.node.status.RaftMetrics;
import io.raftkv.raft.internal.storage.JournaledLog;
import io.raftkv.raft.internal.storage.RaftStorage;
import io.raftkv.raft.node.Host;
import io.raftkv.raft.storage.StorageException;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** How the writes of a node with a {@link Host} become durable: in the host's journal, where one fsync serves all groups. */
final class JournalFsync implements LogFsync {
    private final Host host;
    private final RaftStorage storage;
    private final JournaledLog log;
    private final LongSupplier clock;
    private final RaftMetrics metrics;

    JournalFsync(Host host, RaftStorage storage, JournaledLog log, LongSupplier clock, RaftMetrics metrics) {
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
    public void write(List<Effects.Write> writes) {
        log.write(writes);
    }

    @Override
    public void fsync(int jobs, long begin, Runnable acknowledge) {
        host.commit(log.takeBatch(), () -> {
            metrics.fsynced(clock.getAsLong() - begin, jobs);
            acknowledge.run();
        });
    }

    /** Always 0, because the fsyncs of the shared journal cannot be attributed to one node. */
    @Override
    public long fsyncNanos() {
        return 0;
    }

    @Override
    public void close() {
        try {
            storage.sync();
            host.leave(null);
        } catch (RuntimeException failure) {
            host.leave(isGivenUp(failure) ? null : failure);
        }
    }

    /**
     * Marks the log as unusable if the failure shows that it is damaged, and returns whether it did so. A damaged log must never
     * be used again, so the journal need not keep its entries, and the other groups keep running.
     */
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
