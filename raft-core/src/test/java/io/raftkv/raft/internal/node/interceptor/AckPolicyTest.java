package io.raftkv.raft.internal.node.interceptor;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.core.AppendEntriesResponse.Accepted;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.PreVoteResponse;
import io.raftkv.raft.core.RequestVoteResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AckPolicyTest {

    private static final Duration HEARTBEAT = Duration.ofMillis(100);
    private static final Message ENTRY_7 = new Accepted(1, 2, 1, 0, 7);

    private final List<Message> sent = new ArrayList<>();
    private final AckPolicy acks = new AckPolicy(HEARTBEAT, sent::add);

    @Test
    void answerWaitsUnlessEverythingWrittenIsDurable() {
        assertThat(acks.thoseThatWait(List.of(ENTRY_7), false, 0)).containsExactly(ENTRY_7);
        assertThat(acks.thoseThatWait(List.of(ENTRY_7), false, HEARTBEAT.toNanos()))
                .containsExactly(ENTRY_7);
        assertThat(sent).doesNotContain(ENTRY_7);
    }

    @Test
    void answerThatRepeatsTheLastOneIsDropped() {
        acks.thoseThatWait(List.of(ENTRY_7), false, 0);

        assertThat(acks.thoseThatWait(List.of(ENTRY_7), true, 1_000_000)).isEmpty();
        assertThat(sent).isEmpty();
    }

    @Test
    void answerThatDiffersInAnyFieldIsSent() {
        List<Message> answers = List.of(
                ENTRY_7,
                new Accepted(1, 3, 1, 0, 7),
                new Accepted(1, 3, 2, 0, 7),
                new Accepted(1, 3, 2, 1, 7),
                new Accepted(1, 3, 2, 1, 8));

        acks.thoseThatWait(answers, true, 0);

        assertThat(sent).isEqualTo(answers);
    }

    @Test
    void newRoundIsConfirmedAtOnce() {
        Message nextRound = new Accepted(1, 2, 1, 1, 7);

        assertThat(acks.thoseThatWait(List.of(ENTRY_7, nextRound), true, 0)).isEmpty();
        assertThat(sent).containsExactly(ENTRY_7, nextRound);
    }

    @Test
    void newRoundIsConfirmedAheadOfEntriesThatAreBeingWritten() {
        Message entry8 = new Accepted(1, 2, 1, 1, 8);
        acks.hearDisk(0);

        assertThat(acks.thoseThatWait(List.of(ENTRY_7, entry8), false, 1_000_000))
                .containsExactly(ENTRY_7, entry8);
        assertThat(sent).containsExactly(new Accepted(1, 2, 1, 1, 0));
    }

    @Test
    void serverWhoseDiskIsSlowAnswersHeartbeatsWithoutAcknowledgingEntries() {
        acks.hearDisk(0);

        assertThat(acks.thoseThatWait(List.of(ENTRY_7), false, HEARTBEAT.toNanos()))
                .containsExactly(ENTRY_7);

        assertThat(sent).containsExactly(new Accepted(1, 2, 1, 0, 0));
    }

    @Test
    void serverWhoseDiskHasHungFor15SecondsAnswersNothing() {
        acks.hearDisk(0);
        acks.thoseThatWait(
                List.of(ENTRY_7, new Accepted(1, 2, 1, 1, 7)),
                false,
                Duration.ofSeconds(15).toNanos());

        assertThat(sent).isEmpty();
    }

    @Test
    void leaderIsAnsweredTwiceInAHeartbeatIntervalHoweverOftenItAsks() {
        for (int millis = 0; millis < 1000; millis++) {
            acks.thoseThatWait(List.of(ENTRY_7), true, millis * 1_000_000L);
        }
        assertThat(sent).hasSize(20);
    }

    /** A server whose disk hangs must not promise a vote, even if it has nothing to write. */
    @Test
    void votesAndMessagesToTheServerItselfAlwaysPassTheLogWriter() {
        List<Message> others = List.of(
                new PreVoteResponse(1, 2, 1, true),
                new RequestVoteResponse(1, 2, 1, true),
                new Accepted(1, 1, 1, 0, 7));

        assertThat(acks.thoseThatWait(others, true, 0)).isEqualTo(others);
        assertThat(acks.thoseThatWait(others, true, 0)).isEqualTo(others);
    }
}
