package io.raftkv.raft.internal.node.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.core.Proposal;
import io.raftkv.raft.core.Refusal;
import io.raftkv.raft.node.RaftException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** What becomes of a proposal until it is applied or fails. */
class PendingProposalsTest {

    private static final Function<ByteBuffer, RaftException> NO_ROOM =
            command -> new RaftException.Overloaded("no room");
    private static final long TIMEOUT = 1_000;
    private static final long RETRY = 10;
    private static final long TERM = 3;

    private final PendingProposals<String> proposals = new PendingProposals<>(0, TIMEOUT, RETRY);
    private final CompletableFuture<String> answer = new CompletableFuture<>();

    @Test
    void lateCopyOfARefusalSaysNothingOfTheNextTry() { // or the command could take effect twice
        long firstTry = take(0);
        proposals.refuse(firstTry, Refusal.LEADERSHIP_TRANSFER, 0, NO_ROOM);
        proposals.expire(RETRY);
        long secondTry = take(RETRY);
        assertThat(secondTry).isNotEqualTo(firstTry);

        proposals.refuse(firstTry, Refusal.LEADERSHIP_TRANSFER, RETRY, NO_ROOM);
        proposals.expire(2 * RETRY);
        assertThat(proposals.takeHeld(TERM, 2 * RETRY, Long.MAX_VALUE)).isEmpty();
        assertThat(proposals.remove(secondTry)).isSameAs(answer);
    }

    @Test
    void refusedProposalWaitsABit() {
        proposals.refuse(take(0), Refusal.LEADERSHIP_TRANSFER, 0, NO_ROOM);
        assertThat(proposals.takeHeld(TERM, RETRY - 1, Long.MAX_VALUE)).isEmpty();
        assertThat(proposals.nextDeadline()).isEqualTo(RETRY);
        proposals.expire(RETRY);
        assertThat(proposals.takeHeld(TERM, RETRY, Long.MAX_VALUE)).hasSize(1);
    }

    @Test
    void refusedProposalGoesToAnotherLeaderAtOnce() {
        proposals.refuse(take(0), Refusal.NOT_LEADER, 0, NO_ROOM);
        proposals.retryRefused();
        assertThat(proposals.takeHeld(TERM, 1, Long.MAX_VALUE)).hasSize(1);
    }

    @Test
    void refusedProposalFailsInTimeThoughLaterOnesStandBeforeIt() {
        long refused = take(0);
        proposals.add(ByteBuffer.allocate(1), new CompletableFuture<>(), TIMEOUT / 2);
        proposals.takeHeld(TERM, TIMEOUT / 2, Long.MAX_VALUE);
        proposals.refuse(refused, Refusal.LEADERSHIP_TRANSFER, TIMEOUT / 2, NO_ROOM);
        proposals.expire(TIMEOUT);
        assertThat(answer.exceptionNow()).isInstanceOf(RaftException.NoLeader.class);
    }

    @Test
    void proposalThatIsTriedAgainAfterYoungerOnesExpiresInTime() {
        long refused = take(0);
        proposals.add(ByteBuffer.allocate(1), new CompletableFuture<>(), TIMEOUT / 2);
        proposals.refuse(refused, Refusal.LEADERSHIP_TRANSFER, TIMEOUT / 2, NO_ROOM);
        proposals.retryRefused();
        assertThat(proposals.takeHeld(TERM, TIMEOUT / 2, Long.MAX_VALUE)).hasSize(2);
        assertThat(proposals.nextDeadline()).isLessThanOrEqualTo(TIMEOUT);
        proposals.expire(TIMEOUT);
        assertThat(answer.exceptionNow()).isInstanceOf(RaftException.OutcomeUnknown.class);
    }

    @Test
    void proposalIsNotTriedAgainWhenItsOutcomeIsUnknown() {
        take(0);
        proposals.loseLeader();
        assertThat(answer.exceptionNow()).isInstanceOf(RaftException.OutcomeUnknown.class);
        assertThat(proposals.takeHeld(TERM, 1, Long.MAX_VALUE)).isEmpty();
    }

    /** The one proposal is handed to a leader; returns its number. */
    private long take(long now) {
        if (proposals.size() == 0) {
            proposals.add(ByteBuffer.allocate(1), answer, now);
        }
        List<Proposal> taken = proposals.takeHeld(TERM, now, Long.MAX_VALUE);
        assertThat(taken).hasSize(1);
        return taken.getFirst().number();
    }
}
