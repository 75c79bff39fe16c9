package io.raftkv.raft.internal.node.pipeline;

import io.raftkv.raft.core.Effects;
import io.raftkv.raft.internal.node.status.RaftMetrics;
import io.raftkv.raft.internal.storage.RaftStorage;
import java.util.List;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fsyncs the log of a node that is alone in its process. Each fsync blocks the log writer, and is timed for the operator. */
final class DirectFsync implements LogFsync {

    /** The total time of the finished fsyncs, and the begin of the current one if there is one. */
    private record Timing(long finishedNanos, boolean isUnderWay, long since) {}

    /** An fsync that takes this long is logged: half of the default election timeout, so a leader could lose its leadership. */
    private static final long SLOW_FSYNC_NANOS = 500_000_000;

    private static final long WARN_EVERY_NANOS = 10_000_000_000L;

    /** Uses the logger of {@code LogWriter}, because operators know the warning under that name. */
    private static final Logger LOG = LoggerFactory.getLogger("io.raftkv.raft.node.LogWriter");

    private final RaftStorage storage;
    private final long self;
    private final LongSupplier clock;
    private final RaftMetrics metrics;

    private long warnAgainAt = Long.MIN_VALUE;
    private volatile Timing timing = new Timing(0, false, 0);

    DirectFsync(RaftStorage storage, long self, LongSupplier clock, RaftMetrics metrics) {
        this.storage = storage;
        this.self = self;
        this.clock = clock;
        this.metrics = metrics;
    }

    @Override
    public void write(List<Effects.Write> writes) {
        storage.write(writes);
    }

    @Override
    public void fsync(int jobs, long begin, Runnable acknowledge) {
        long before = clock.getAsLong();
        timing = new Timing(timing.finishedNanos(), true, before);
        storage.sync();
        long end = clock.getAsLong();
        timing = new Timing(timing.finishedNanos() + end - before, false, end);
        metrics.fsynced(end - before, jobs);
        if (end - before >= SLOW_FSYNC_NANOS && end >= warnAgainAt) {
            warnAgainAt = end + WARN_EVERY_NANOS;
            LOG.warn(
                    "disk is slow: write and fsync of a batch took {} ms server={}",
                    (end - before) / 1_000_000,
                    Long.toHexString(self));
        }
        acknowledge.run();
    }

    @Override
    public long fsyncNanos() {
        var now = timing;
        return now.finishedNanos() + (now.isUnderWay() ? clock.getAsLong() - now.since() : 0);
    }
}
