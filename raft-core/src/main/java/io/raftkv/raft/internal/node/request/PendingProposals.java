package io.raftkv.raft.internal.node.request;

import io.raftkv.raft.core.Proposal;
import io.raftkv.raft.core.Refusal;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.node.RaftException;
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
 * The proposals of this server's clients, from their arrival until their entry is applied here or they fail. This class
 * fails their futures; the {@code Applier} completes the successful ones. Each
 * proposal takes effect at most once, so it gets another attempt only if it certainly has had no effect:
 *
 * <ul>
 *   <li>a server has refused it, because it does not lead or is transferring its leadership; or
 *   <li>an entry of a later term is committed, and the proposal is not in the log before it; see {@link #commitTerm}.
 * </ul>
 *
 * <p>Each attempt gets a new number when it is sent. So numbers arrive at a leader in ascending order, and a late copy
 * of a refusal cannot be mistaken for the answer to the next attempt (known bug retried-write-twice).
 */
final class PendingProposals<R> {

    /** A waiting proposal. {@code term} is the term in which it was last sent; 0 if it has not been sent yet. */
    private record Pending<R>(ByteBuffer payload, CompletableFuture<R> answer, long deadline, long term) {}

    /** Proposals that may be in a leader's log, by number, which is the order in which they were sent. */
    private final Map<Long, Pending<R>> handed = new LinkedHashMap<>();

    /** Proposals that wait for a leader or its next batch, and have certainly had no effect. */
    private final List<Pending<R>> held = new ArrayList<>();

    /** Total size of all payloads. */
    private long bytes;

    /** How many proposals have an expected term. */
    private int fenced;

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

    /** The term of the last entry that is committed, as far as this object was told. */
    private long committedTerm;

    /** The proposals up to this number may be in a snapshot, where this server cannot see them. */
    private long lastNumberBeforeSnapshot;

    /**
     * Numbers start after {@code firstNumber}, which must be random, so that a restarted server does not reuse numbers.
     */
    PendingProposals(long firstNumber, long timeoutNanos, long retryNanos) {
        this.lastNumber = firstNumber;
        this.lastNumberBeforeSnapshot = firstNumber;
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
        held.add(new Pending<>(payload, answer, deadline, 0));
        expireAt = Math.min(expireAt, deadline);
        bytes += payload.remaining();
        fenced += ObservedAnswer.expectedTermOf(answer) == 0 ? 0 : 1;
    }

    /**
     * Fails the waiting proposals that expect another term. Must be called before each {@link #takeHeld}.
     *
     * @param ledTerm the term in which this node leads; 0 if it does not
     */
    void refuseDeposed(long ledTerm) {
        if (fenced > 0) {
            held.removeIf(next -> {
                long expected = ObservedAnswer.expectedTermOf(next.answer());
                boolean isDeposed = expected != 0 && expected != ledTerm;
                if (isDeposed) {
                    fail(
                            next,
                            new RaftException.Deposed(
                                    "this server no longer leads in term " + expected + "; let its job end"));
                }
                return isDeposed;
            });
        }
    }

    private void release(Pending<R> ended) {
        bytes -= ended.payload().remaining();
        fenced -= ObservedAnswer.expectedTermOf(ended.answer()) == 0 ? 0 : 1;
    }

    /** A number that no other request of this server has. The caller must use it at once, to keep numbers in order. */
    long nextNumber() {
        lastNumber++;
        return lastNumber;
    }

    /**
     * Takes the oldest waiting proposals, to send them to the leader of {@code term}.
     *
     * @param maxBytes stops when the proposals taken have at least this many bytes, as {@link Proposal#sizeInBytes()}
     *     counts them
     */
    List<Proposal> takeHeld(long term, long now, long maxBytes) {
        if (held.isEmpty() || now < retryAt) {
            return List.of();
        }
        var proposals = new ArrayList<Proposal>();
        long size = 0;
        while (proposals.size() < held.size() && size < maxBytes) {
            Pending<R> next = held.get(proposals.size());
            long number = nextNumber();
            handed.put(number, new Pending<>(next.payload(), next.answer(), next.deadline(), term));
            ObservedAnswer.observerOf(next.answer()).submitted();
            var proposal = new Proposal(number, next.payload());
            proposals.add(proposal);
            size += proposal.sizeInBytes();
        }
        held.subList(0, proposals.size()).clear();
        return List.copyOf(proposals);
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
        release(found);
        ObservedAnswer.observerOf(found.answer()).agreed();
        return found.answer();
    }

    /**
     * The proposal was refused, so it is in no log and never will be. It waits for another leader, or fails with
     * {@code noSpace} if the leader has no capacity for it.
     */
    void refuse(long number, Refusal refusal, long now, Function<ByteBuffer, RaftException> noSpace) {
        Pending<R> refused = handed.remove(number);
        if (refused == null) {
            return;
        }
        switch (refusal) {
            case NOT_LEADER, LEADERSHIP_TRANSFER -> {
                held.add(refused);
                retryAt = now + retryNanos;
            }
            case TOO_MANY_UNCOMMITTED -> fail(refused, noSpace.apply(refused.payload()));
            case CHANGE_IN_PROGRESS, LEADER_NOT_READY, QUORUM_WOULD_BE_LOST, LEARNER_NOT_READY, IMPOSSIBLE_CHANGE ->
                throw new IllegalArgumentException(refusal + " applies only to membership changes");
        }
    }

    /** Refused proposals may be tried again at once, because there may be a new leader. */
    void retryRefused() {
        retryAt = Long.MIN_VALUE;
    }

    /** Fails all sent proposals with an unknown outcome. */
    void loseLeader() {
        for (Pending<R> lost : handed.values()) {
            fail(lost, new RaftException.OutcomeUnknown("the leader was lost before it answered the proposal"));
        }
        handed.clear();
    }

    /** The unanswered proposals that were sent in a term, in their order. */
    List<Proposal> sentIn(long term) {
        return handed.entrySet().stream()
                .filter(sent -> sent.getValue().term() == term)
                .map(sent -> new Proposal(sent.getKey(), sent.getValue().payload()))
                .toList();
    }

    /**
     * An entry of {@code term} is committed, and the proposals in the log before it were {@linkplain #remove removed}. The
     * remaining proposals that were sent in an earlier term can never be committed: only the leader of that term appends them,
     * and terms do not decrease along a log (P 5.3). So they are sent again.
     */
    void commitTerm(long term) {
        if (term <= committedTerm) {
            return;
        }
        committedTerm = term;
        var again = new ArrayList<Pending<R>>();
        takeSentBefore(term).forEach((number, proposal) -> {
            if (number > lastNumberBeforeSnapshot) {
                again.add(proposal);
            } else {
                fail(proposal, new RaftException.OutcomeUnknown("the proposal may be in a snapshot from the leader"));
            }
        });
        held.addAll(0, again);
    }

    /** A snapshot replaces entries that this server has not seen. */
    void installSnapshot() {
        lastNumberBeforeSnapshot = lastNumber;
    }

    private Map<Long, Pending<R>> takeSentBefore(long term) {
        var earlier = new LinkedHashMap<>(handed);
        earlier.values().removeIf(sent -> sent.term() >= term);
        handed.keySet().removeAll(earlier.keySet());
        return earlier;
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
        release(proposal);
        proposal.answer().completeExceptionally(failure);
    }

    /** The deadline of the proposal that was sent first; {@code Long.MAX_VALUE} if none was. */
    long firstDeadline() {
        return handed.isEmpty()
                ? Long.MAX_VALUE
                : handed.values().iterator().next().deadline();
    }

    /** When {@link #expire} must be called next. */
    long nextDeadline() {
        boolean waitsToBeTriedAgain = !held.isEmpty() && retryAt != Long.MIN_VALUE;
        return waitsToBeTriedAgain ? Math.min(expireAt, retryAt) : expireAt;
    }
}
