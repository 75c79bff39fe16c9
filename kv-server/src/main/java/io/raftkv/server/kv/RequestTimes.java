package io.raftkv.server.kv;

import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.node.RequestObserver;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The times at which a client's request passed the stages of this member, which tell where a slow request waited.
 *
 * <p>Each stage notes its time on its own thread, without synchronization, because the request itself is handed from
 * stage to stage. If a client gives up, the latest time may not be visible yet, and the wait counts for the stage before.
 */
public final class RequestTimes implements RequestObserver {

    /** Where a request spends its time, in order. */
    public enum Stage {
        /** Until the request has arrived completely. */
        RECEIVING,
        /** Until the consensus loop passes it to a leader, which includes waiting for an election. */
        QUEUE,
        /** Until a majority has agreed, without the time of {@link #DISK}. */
        CONSENSUS,
        /** The part of a write's consensus during which this member's disk was fsyncing the log. */
        DISK,
        /** Until the response is ready: applying entries, and reading the store. */
        APPLYING,
        /** Until the connection has accepted the response. */
        SENDING;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The request that a service is starting on this thread. This spares every service a parameter. */
    private static final ThreadLocal<@Nullable RequestTimes> STARTING = new ThreadLocal<>();

    private static final long NOT_YET = -1;

    private final LongSupplier clock;
    private final long begin;

    // When the request reached each stage, in nanoseconds since {@link #begin}.
    private long received = NOT_YET;
    private long submitted = NOT_YET;
    private long agreed = NOT_YET;
    private long answered = NOT_YET;

    private boolean needsConsensus;

    /** The node whose disk the request waits for; null unless it is a write. */
    private @Nullable RaftNode<?> writer;

    private long diskAtSubmission;
    private long diskAtAgreement;

    /**
     * A request that begins to arrive now.
     *
     * @param clock monotonic nanoseconds
     */
    public RequestTimes(LongSupplier clock) {
        this.clock = clock;
        this.begin = clock.getAsLong();
    }

    /**
     * The request has arrived, and this thread now passes it to its service. Until {@link #started}, the first proposal
     * or linearizable read of this thread is attributed to this request.
     */
    public void starting() {
        received = elapsed();
        STARTING.set(this);
    }

    /**
     * The service has returned. Sets the thread-local to null instead of removing it, so that the next request need not allocate
     * its entry again.
     */
    public void started() {
        STARTING.set(null);
    }

    /** The observer for a linearizable read that this thread makes now. */
    static RequestObserver ofRead() {
        return claim(null);
    }

    /** The observer for a proposal that this thread makes now. */
    static RequestObserver ofProposal(RaftNode<?> node) {
        return claim(node);
    }

    private static RequestObserver claim(@Nullable RaftNode<?> writer) {
        var times = STARTING.get();
        if (times == null || times.needsConsensus) {
            return RequestObserver.NONE;
        }
        times.needsConsensus = true;
        times.writer = writer;
        return times;
    }

    @Override
    public void submitted() {
        if (submitted == NOT_YET) {
            diskAtSubmission = diskNanos();
            submitted = elapsed();
        }
    }

    @Override
    public void agreed() {
        diskAtAgreement = diskNanos();
        agreed = elapsed();
    }

    /** The response or the error is ready. */
    public void answered() {
        answered = elapsed();
    }

    /** The nanoseconds since the request began to arrive. */
    public long elapsed() {
        return clock.getAsLong() - begin;
    }

    /**
     * The nanoseconds of each stage. A stage that the request never left lasts until it failed.
     *
     * @param total the {@link #elapsed} time at the end of the request, and the sum of the result
     */
    public Map<Stage, Long> stages(long total) {
        long answer = reached(answered, total);
        long arrival = reached(received, answer);
        long agreement = needsConsensus ? reached(agreed, answer) : arrival;
        long submission = needsConsensus ? reached(submitted, agreement) : arrival;
        long diskAtEnd = agreed == NOT_YET ? diskNanos() : diskAtAgreement;
        long disk = Math.clamp(diskAtEnd - diskAtSubmission, 0, agreement - submission);
        var stages = new EnumMap<Stage, Long>(Stage.class);
        stages.put(Stage.RECEIVING, arrival);
        stages.put(Stage.QUEUE, submission - arrival);
        stages.put(Stage.CONSENSUS, agreement - submission - disk);
        stages.put(Stage.DISK, disk);
        stages.put(Stage.APPLYING, answer - agreement);
        stages.put(Stage.SENDING, total - answer);
        return stages;
    }

    private static long reached(long time, long atTheLatest) {
        return time == NOT_YET ? atTheLatest : Math.min(time, atTheLatest);
    }

    private long diskNanos() {
        return writer == null ? 0 : writer.diskNanos();
    }
}
