package io.raftkv.raft.internal.node.request;

import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.node.RaftException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The reads of this server's clients, from their arrival until the leader has confirmed an index from which they may be
 * served. Waiting reads share one request to the leader. A read has no effect, so it is requested again if the answer
 * is lost, always under a new id. An answer therefore serves only the attempt that it was given to (known bug
 * readindex-retry-reused).
 */
public final class PendingReads {

    /**
     * A waiting read.
     *
     * @param answer completed with the index that had to be applied
     * @param isQuery whether completing the answer evaluates a question on the state, which only the applier may do
     */
    public record PendingRead(CompletableFuture<Long> answer, boolean isQuery, long deadline) {}

    /** Reads that share one request to the leader; {@code retryAt} is never after the first of their deadlines. */
    private record Asked(List<PendingRead> reads, long retryAt) {}

    private static final Comparator<PendingRead> OLDEST_FIRST = Comparator.comparingLong(PendingRead::deadline);

    private final long timeoutNanos;
    private final long retryNanos;
    private final Map<Long, Asked> asked = new LinkedHashMap<>();

    /** Reads that are not part of a request, in the order of their deadlines. */
    private List<PendingRead> waiting = new ArrayList<>();

    private long lastId;
    private int size;

    PendingReads(long firstId, long timeoutNanos, long retryNanos) {
        this.lastId = firstId;
        this.timeoutNanos = timeoutNanos;
        this.retryNanos = retryNanos;
    }

    int size() {
        return size;
    }

    void add(CompletableFuture<Long> answer, boolean isQuery, long now) {
        waiting.add(new PendingRead(answer, isQuery, now + timeoutNanos));
        size++;
    }

    boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    /** Turns all waiting reads into one request; returns its id. */
    long ask(long now) {
        waiting.forEach(read -> ObservedAnswer.observerOf(read.answer()).submitted());
        ask(waiting, now);
        waiting = new ArrayList<>();
        return lastId;
    }

    private void ask(List<PendingRead> reads, long now) {
        lastId++;
        asked.put(
                lastId,
                new Asked(reads, Math.min(now + retryNanos, reads.getFirst().deadline())));
    }

    /** The request succeeded. Returns its reads, or null if it was given up before. */
    @Nullable
    List<PendingRead> grant(long readId) {
        Asked granted = asked.remove(readId);
        if (granted == null) {
            return null;
        }
        size -= granted.reads().size();
        granted.reads().forEach(read -> ObservedAnswer.observerOf(read.answer()).agreed());
        return granted.reads();
    }

    /**
     * The request failed. Its reads wait for the retry interval under a new id that is never sent, so that a server
     * that refuses at once is not asked in every turn.
     */
    void refuse(long readId, long now) {
        Asked refused = asked.remove(readId);
        if (refused != null) {
            ask(refused.reads(), now);
        }
    }

    /** The leader has changed, so pending requests may never be answered. */
    void loseLeader() {
        asked.values().forEach(lost -> waiting.addAll(lost.reads()));
        asked.clear();
        waiting.sort(OLDEST_FIRST);
    }

    /** Gives up requests whose retry time has come, and fails reads whose time is up. */
    void expire(long now) {
        if (now < nextDeadline()) {
            return;
        }
        boolean anyGivenUp = asked.values().removeIf(attempt -> {
            boolean givenUp = attempt.retryAt() <= now;
            if (givenUp) {
                waiting.addAll(attempt.reads());
            }
            return givenUp;
        });
        if (anyGivenUp) {
            waiting.sort(OLDEST_FIRST);
        }
        int late = 0;
        while (late < waiting.size() && waiting.get(late).deadline() <= now) {
            waiting.get(late)
                    .answer()
                    .completeExceptionally(
                            new RaftException.NoLeader("no leader confirmed the read within the request timeout"));
            late++;
        }
        waiting.subList(0, late).clear();
        size -= late;
    }

    /** The node stops, or was removed. */
    void stop(RaftException.Stopped reason) {
        loseLeader();
        for (PendingRead read : waiting) {
            read.answer().completeExceptionally(reason);
        }
        waiting = new ArrayList<>();
        size = 0;
    }

    /** The deadline of the read that was asked for first; {@code Long.MAX_VALUE} if none was. */
    long firstDeadline() {
        return asked.isEmpty()
                ? Long.MAX_VALUE
                : asked.values().iterator().next().reads().getFirst().deadline();
    }

    /** When {@link #expire} must be called next. */
    long nextDeadline() {
        long next = LoopBody.WHEN_WOKEN;
        if (size == 0) {
            return next;
        }
        for (Asked attempt : asked.values()) {
            next = Math.min(next, attempt.retryAt());
        }
        return waiting.isEmpty() ? next : Math.min(next, waiting.getFirst().deadline());
    }
}
