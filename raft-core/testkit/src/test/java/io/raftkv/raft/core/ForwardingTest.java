package io.raftkv.raft.core;

import static io.raftkv.raft.core.Safety.UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Proposals that arrive at a follower: D 6.2. */
class ForwardingTest {

    @Test
    void followerForwardsToItsLeader() {
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.propose(2, "x");
        assertThat(cluster.commands(3)).containsExactly("x");
        assertThat(cluster.server(2).log().commitIndex()).isEqualTo(2);
    }

    @Test
    void forwardedProposalThatArrivesTwiceIsAppendedOnce() { // retried-write-twice
        var cluster = Cluster.of(3);
        cluster.elect(1);
        var forwarded = new ForwardedProposals(2, 1, 1, List.of(new Proposal(9, ByteBuffer.wrap(new byte[] {'x'}))));
        cluster.give(1, new Input.MessageReceived(forwarded));
        cluster.give(1, new Input.MessageReceived(forwarded));
        cluster.settle();
        assertThat(cluster.commands(1)).as(UNSAFE).doesNotHaveDuplicates();
        assertThat(cluster.commands(1)).containsExactly("x");
    }

    @Test
    void copyOfAForwardedProposalIsRecognizedAfterLaterOnes() { // D 6.2
        assertThat(acceptedOf(forwarded(2, 8), forwarded(2, 9), forwarded(2, 8)))
                .as(UNSAFE)
                .isLessThanOrEqualTo(2);
        assertThat(acceptedOf(forwarded(2, 8), forwarded(2, 9), forwarded(2, 8)))
                .isEqualTo(2);
    }

    @Test
    void copyOfAnOldProposalDoesNotMakeALaterOneNewAgain() { // D 6.2
        assertThat(acceptedOf(forwarded(2, 8), forwarded(2, 9), forwarded(2, 8), forwarded(2, 9)))
                .as(UNSAFE)
                .isLessThanOrEqualTo(2);
    }

    @Test
    void copyOfAForwardedProposalIsRecognizedAfterItsFollowerHasRestarted() { // D 6.2
        assertThat(acceptedOf(forwarded(2, 8), forwarded(2, (1L << Proposal.RUN_BITS) + 1), forwarded(2, 8)))
                .as(UNSAFE)
                .isLessThanOrEqualTo(2);
    }

    @Test
    void eachFollowerHasItsOwnNumbers() { // D 6.2
        assertThat(acceptedOf(forwarded(2, 9), forwarded(3, 9))).isEqualTo(2);
    }

    @Test
    void followerMayCountFromALowerNumberAfterARestart() { // D 6.2
        assertThat(acceptedOf(forwarded(2, (5L << Proposal.RUN_BITS) + 1), forwarded(2, 1)))
                .isEqualTo(2);
    }

    @Test
    void leadersOwnProposalsMayComeInAnyOrder() { // D 6.2
        assertThat(acceptedOf(forwarded(1, 9), forwarded(1, 8))).isEqualTo(2);
    }

    @Test
    void forwardedMessageIsFilledUpToItsLimitAndIsNeverEmpty() {
        int limit = (int) RaftConfig.Windows.DEFAULTS.maxAppendBytes();
        var half = ByteBuffer.allocate(limit / 2 - LogEntry.OVERHEAD_BYTES);
        var proposals =
                List.of(new Proposal(1, ByteBuffer.allocate(limit)), new Proposal(2, half), new Proposal(3, half));
        assertThat(Solo.sent(Solo.follower(1).give(new Input.Proposed(proposals))))
                .extracting(
                        message -> ((ForwardedProposals) message).proposals().size())
                .containsExactly(1, 2);
    }

    @Test
    void forwardedProposalOfAnEarlierTermIsNotTaken() {
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.elect(2);
        cluster.elect(1);
        assertThat(cluster.server(1).currentTerm()).isEqualTo(3);
        var late = new ForwardedProposals(2, 1, 1, List.of(new Proposal(9, ByteBuffer.allocate(1))));
        cluster.give(1, new Input.MessageReceived(late));
        assertThat(cluster.commands(1)).isEmpty();
    }

    @Test
    void forwardedProposalIsNotForwardedAgain() {
        var cluster = Cluster.of(3);
        cluster.elect(1);
        var astray = new ForwardedProposals(2, 3, 1, List.of(new Proposal(9, ByteBuffer.allocate(1))));
        cluster.give(3, new Input.MessageReceived(astray));
        assertThat(cluster.onTheWay()).isEmpty();
    }

    @Test
    void proposalsAreForwardedInMessagesThatTheNetworkTakes() {
        var cluster = Cluster.of(3);
        cluster.elect(1);
        List<Proposal> proposals = LongStream.rangeClosed(1, 10)
                .mapToObj(number -> new Proposal(number, ByteBuffer.allocate(300_000)))
                .toList();
        cluster.give(2, new Input.Proposed(proposals));
        cluster.settle();
        assertThat(cluster.delivered(ForwardedProposals.class)).hasSize(4);
        assertThat(cluster.commands(1)).hasSize(10);
    }

    @Test
    void serverWithoutALeaderRefusesAtOnce() {
        var cluster = Cluster.of(3);
        cluster.propose(2, "x");
        assertThat(cluster.refusals(2)).containsExactly(new Effects.Refused.ProposalRefused(1, Refusal.NOT_LEADER));
    }

    static ForwardedProposals forwarded(long from, long number) {
        return new ForwardedProposals(from, 1, 1, List.of(new Proposal(number, ByteBuffer.allocate(0))));
    }

    /** How many of these proposals a leader appends. */
    static long acceptedOf(ForwardedProposals... messages) {
        Solo leader = Solo.leader();
        List.of(messages).forEach(leader::receive);
        return leader.raft().log().lastIndex() - 1;
    }
}
