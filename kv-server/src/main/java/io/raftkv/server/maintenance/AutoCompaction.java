package io.raftkv.server.maintenance;

import io.raftkv.client.proto.etcdserverpb.CompactionRequest;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.server.config.Retention;
import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.mvcc.LocalRecord;
import io.raftkv.server.state.MvccStore;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts the store regularly, at the same times as etcd. Only the leader does so, but every member records when the
 * store had which revision, so a new leader can continue. These samples survive a restart, but the time in which the member
 * was down does not count, so no wrong clock can shorten the history.
 */
public final class AutoCompaction implements LoopBody {

    private static final Logger LOG = LoggerFactory.getLogger(AutoCompaction.class);

    private static final long HOUR_NANOS = Duration.ofHours(1).toNanos();

    /** How often a store that keeps a number of revisions is compacted. */
    private static final long REVISIONS_EVERY_NANOS = Duration.ofMinutes(5).toNanos();

    /** The number of revisions that are recorded in each interval. */
    private static final int SAMPLES = 10;

    /** About so many of the samples are stored. */
    private static final int STORED_SAMPLES = 256;

    /** The revision of the store at some time. */
    private record Sample(long time, long revision) {}

    private final Retention retention;
    private final BooleanSupplier isLeader;
    private final MvccStore store;
    private final ReplicatedStore replicated;

    /** The samples of the retained period, and one that is older. */
    private final Deque<Sample> samples = new ArrayDeque<>();

    private long nextCompaction = Long.MIN_VALUE;

    /**
     * Compaction of a member's cluster.
     *
     * @param isLeader whether this member is the leader
     */
    public AutoCompaction(Retention retention, BooleanSupplier isLeader, MvccStore store, ReplicatedStore replicated) {
        this.retention = retention;
        this.isLeader = isLeader;
        this.store = store;
        this.replicated = replicated;
    }

    @Override
    public long run(long now) {
        return switch (retention) {
            case Retention.Everything none -> LoopBody.WHEN_WOKEN;
            case Retention.Period period -> keep(period.time().toNanos(), now);
            case Retention.Revisions revisions -> {
                compactTo(store.state().revision() - revisions.count());
                yield now + REVISIONS_EVERY_NANOS;
            }
        };
    }

    /** Compacts to the revision that was current before the period, at most once an hour. */
    private long keep(long period, long now) {
        long interval = Math.min(period, HOUR_NANOS);
        if (samples.isEmpty()) {
            loadSamples(now);
        }
        samples.add(new Sample(now, store.state().revision()));
        Sample oldest = samples.remove();
        while (!samples.isEmpty() && now - samples.element().time() >= period) {
            oldest = samples.remove();
        }
        samples.addFirst(oldest);
        if (now - oldest.time() >= period && now >= nextCompaction && compactTo(oldest.revision())) {
            nextCompaction = now + interval;
        }
        if (store.state().revision() > store.state().compactedRevision()) {
            storeSamples(now);
        }
        return now + interval / SAMPLES;
    }

    private void loadSamples(long now) {
        long[] stored = store.compaction().read(LocalRecord.REVISION_AGES);
        for (int at = 0; at + 1 < stored.length; at += 2) {
            samples.add(new Sample(now - stored[at], stored[at + 1]));
        }
    }

    /** Leaving samples out only makes a later compaction keep more. */
    private void storeSamples(long now) {
        long distance = (now - samples.getFirst().time()) / STORED_SAMPLES;
        var numbers = LongStream.builder();
        long next = samples.getFirst().time();
        for (Sample sample : samples) {
            if (sample.time() - next >= 0) {
                numbers.add(now - sample.time()).add(sample.revision());
                next = sample.time() + distance;
            }
        }
        store.compaction().write(LocalRecord.REVISION_AGES, numbers.build().toArray());
    }

    /** Returns whether this member has proposed a compaction. If that fails, a later turn repeats it. */
    private boolean compactTo(long revision) {
        if (!isLeader.getAsBoolean() || revision <= Math.max(0, store.state().compactedRevision())) {
            return false;
        }
        var request = CompactionRequest.newBuilder().setRevision(revision).build();
        var _ = replicated.compact(request).whenComplete((done, failure) -> log(revision, failure));
        return true;
    }

    private static void log(long revision, @Nullable Throwable failure) {
        if (failure == null) {
            LOG.info("compacted automatically revision={}", revision);
            return;
        }
        var cause = RaftNode.causeOf(failure);
        if (!(cause instanceof KvException refused && refused.error() == KvError.COMPACTED)) {
            LOG.warn("automatic compaction failed, will try again revision={} cause={}", revision, cause.getMessage());
        }
    }
}
