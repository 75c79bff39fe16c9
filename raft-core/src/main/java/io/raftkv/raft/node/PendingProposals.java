package io.raftkv.raft.node;

import io.raftkv.raft.core.Proposal;
import io.raftkv.raft.core.Refusal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The proposals of this server's clients, from their arrival until their entry is applied here or they fail. Each
 * proposal takes effect at most once. If the leader that received a proposal is lost, the proposal is never sent again,
 * and its outcome is unknown unless this server sees it committed. If a server refused the proposal because it does not
 * lead or is transferring its leadership, the proposal has had no effect and waits for the next leader.
 *
 * <p>Each attempt gets a new number when it is sent. So numbers arrive at a leader in ascending order, and a late copy
 * of a refusal cannot be mistaken for the answer to the next attempt (known bug retried-write-twice).
 */
final class PendingProposals<R> {

    private record Pending<R>(ByteBuffer payload, CompletableFuture<R> answer, long deadline) {}

    /** Proposals that may be in a leader's log, by number, which is the order in which they were sent. */
    private final Map<Long, Pending<R>> handed = new LinkedHashMap<>();

    /** Proposals that wait for a leader or its next batch, and have certainly had no effect. */
    private final List<Pending<R>> held = new ArrayList<>();

    /** Total size of all payloads. */
    private long bytes;

    private final long timeoutNanos;
    private final long retryNanos;
    private long lastNumber;

    /**
     * A lower bound of all deadlines, in nanoseconds. A proposal that is tried again is queued after younger ones, so
     * {@link #expire} must check all of them. With this bound, it does so about once per timeout and not in every turn.
     */
    private long expireAt = LoopBody.WHEN_WOKEN;

    /** When refused proposals may be tried again, in nanoseconds. */
    private long retryAt = Long.MIN_VALUE;

    /**
     * Numbers start after {@code firstNumber}, which must be random, so that a restarted server does not reuse numbers.
     */
    PendingProposals(long firstNumber, long timeoutNanos, long retryNanos) {
        this.lastNumber = firstNumber;
        this.timeoutNanos = timeoutNanos;
        this.retryNanos = retryNanos;
    }

    int size() {
        return handed.size() + held.size();
    }

    /** Total size of the payloads. */
    long bytes() {
        return bytes;
    }

    /** Adds a proposal, which waits until {@link #takeHeld}. */
    void add(ByteBuffer payload, CompletableFuture<R> answer, long now) {
        long deadline = now + timeoutNanos;
        held.add(new Pending<>(payload, answer, deadline));
        expireAt = Math.min(expireAt, deadline);
        bytes += payload.remaining();
    }

    /** A number that no other request of this server has. The caller must use it at once, to keep numbers in order. */
    long nextNumber() {
        lastNumber++;
        return lastNumber;
    }

    /**
     * Takes the oldest waiting proposals, to send them to the leader.
     *
     * @param maxBytes stops when the proposals taken have at least this many bytes, as {@link Proposal#sizeInBytes()}
     *     counts them
     */
    List<Proposal> takeHeld(long now, long maxBytes) {
        if (held.isEmpty() || now < retryAt) {
            return List.of();
        }
        var proposals = new ArrayList<Proposal>();
        long size = 0;
        while (proposals.size() < held.size() && size < maxBytes) {
            Pending<R> next = held.get(proposals.size());
            long number = nextNumber();
            handed.put(number, next);
            ObservedAnswer.observerOf(next.answer()).submitted();
            var proposal = new Proposal(number, next.payload());
            proposals.add(proposal);
            size += proposal.sizeInBytes();
        }
        held.subList(0, proposals.size()).clear();
        return proposals;
    }

    /** How many proposals wait for {@link #takeHeld}. */
    int held() {
        return held.size();
    }

    /**
     * The entry of this proposal is about to be applied. Returns the future to complete, or null if no client waits any
     * more.
     */
    @Nullable
    CompletableFuture<R> remove(long number) {
        Pending<R> found = handed.remove(number);
        if (found == null) {
            return null;
        }
        bytes -= found.payload().remaining();
        ObservedAnswer.observerOf(found.answer()).agreed();
        return found.answer();
    }

    /**
     * The proposal was refused, so it is in no log and never will be. It waits for another leader, or fails with
     * {@code noRoom} if the leader has no room for it.
     */
    void refuse(long number, Refusal refusal, long now, Function<ByteBuffer, RaftException> noRoom) {
        Pending<R> refused = handed.remove(number);
        if (refused == null) {
            return;
        }
        switch (refusal) {
            case NOT_LEADER, LEADERSHIP_TRANSFER -> {
                held.add(refused);
                retryAt = now + retryNanos;
            }
            case TOO_MANY_UNCOMMITTED -> fail(refused, noRoom.apply(refused.payload()));
            case CHANGE_IN_PROGRESS, LEADER_NOT_READY, QUORUM_WOULD_BE_LOST, LEARNER_NOT_READY, IMPOSSIBLE_CHANGE ->
                throw new IllegalArgumentException(refusal + " applies only to membership changes");
        }
    }

    /** Refused proposals may be tried again at once, because there may be a new leader. */
    void retryRefused() {
        retryAt = Long.MIN_VALUE;
    }

    /** The leader that the proposals were sent to no longer leads. */
    void loseLeader() {
        for (Pending<R> lost : handed.values()) {
            fail(lost, new RaftException.OutcomeUnknown("the leader was lost before it answered the proposal"));
        }
        handed.clear();
    }

    /** The proposals that were sent may still be committed by the next leader, but wait only until {@code deadline}. */
    void awaitSuccessor(long deadline) {
        handed.replaceAll(
                (number, sent) -> new Pending<>(sent.payload(), sent.answer(), Math.min(sent.deadline(), deadline)));
        expireAt = Math.min(expireAt, deadline);
    }

    /** Fails the proposals whose time is up, and allows refused ones to be tried again when it is time. */
    void expire(long now) {
        if (now >= retryAt) {
            retryRefused();
        }
        if (now >= expireAt) {
            expireAt = LoopBody.WHEN_WOKEN;
            expire(handed.values(), now, () -> new RaftException.OutcomeUnknown("no answer to the proposal in time"));
            expire(held, now, () -> new RaftException.NoLeader("no leader within the request timeout"));
        }
    }

    private void expire(Collection<Pending<R>> proposals, long now, Supplier<RaftException> failure) {
        proposals.removeIf(next -> {
            boolean late = next.deadline() <= now;
            if (late) {
                fail(next, failure.get());
            } else {
                expireAt = Math.min(expireAt, next.deadline());
            }
            return late;
        });
    }

    /** The node stops, or was removed. */
    void stop(RaftException.Stopped reason) {
        for (Pending<R> next : handed.values()) {
            fail(next, new RaftException.OutcomeUnknown("the proposal was not answered: " + reason.getMessage()));
        }
        for (Pending<R> next : held) {
            fail(next, reason);
        }
        handed.clear();
        held.clear();
    }

    private void fail(Pending<R> proposal, RaftException failure) {
        bytes -= proposal.payload().remaining();
        proposal.answer().completeExceptionally(failure);
    }

    /** When {@link #expire} must be called next. */
    long nextDeadline() {
        boolean waitsToBeTriedAgain = !held.isEmpty() && retryAt != Long.MIN_VALUE;
        return waitsToBeTriedAgain ? Math.min(expireAt, retryAt) : expireAt;
    }
}
