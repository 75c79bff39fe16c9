package io.raftkv.raft.internal.node.interceptor;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.core.AppendEntries;
import io.raftkv.raft.core.AppendEntriesResponse.Accepted;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.Input;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.PersistentState;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.core.RaftConfig;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Server 2 has no vote. It has received entries 1 to 9 from server 1, of which 5 are committed, and has applied none. */
class ApplyLagTest {
    private final Raft raft =
            new Raft(RaftConfig.of(2, Configuration.NONE), PersistentState.EMPTY, new SplittableRandom(1), 0);
    private long applied;
    private final ApplyLag lag = new ApplyLag(raft, () -> applied, () -> {}, notice -> {});

    @BeforeEach
    void receiveEntries() {
        var entries = LongStream.rangeClosed(1, 9)
                .mapToObj(index -> LogEntry.noOp(index, 1))
                .toList();
        assertThat(answersTo(new AppendEntries(1, 2, 1, LogPosition.ORIGIN, entries, 5, 0)))
                .containsExactly(ack(0));
    }

    private List<Message> answersTo(AppendEntries request) {
        var effects = new Effects();
        raft.step(0, new Input.MessageReceived(request), effects);
        return lag.limitAcks(effects.messagesWhenDurable());
    }

    private List<Message> afterApplying(long index) {
        applied = index;
        return lag.limitAcks(List.of());
    }

    private static Accepted ack(long matchIndex) {
        return new Accepted(2, 1, 1, 0, matchIndex);
    }

    @Test
    void eachProgressIsAcknowledgedOnceAndTheRestWithTheLastCommittedEntry() {
        assertThat(afterApplying(0)).isEmpty();
        assertThat(afterApplying(3)).containsExactly(ack(3));
        assertThat(afterApplying(3)).isEmpty();
        assertThat(afterApplying(5)).containsExactly(ack(9));
        assertThat(afterApplying(5)).isEmpty();
    }

    /** The heartbeats of a leader that probes name the entry before those that it has sent. */
    @Test
    void answerToAHeartbeatDoesNotDisplaceThatToLaterEntries() {
        assertThat(answersTo(new AppendEntries(1, 2, 1, new LogPosition(4, 1), List.of(), 5, 0)))
                .containsExactly(ack(0));

        assertThat(afterApplying(5)).containsExactly(ack(9));
    }

    @Test
    void entriesThatALaterLeaderHasReplacedAreNeverAcknowledged() {
        var replacement = new AppendEntries(3, 2, 2, new LogPosition(5, 1), List.of(LogEntry.noOp(6, 2)), 5, 0);
        assertThat(answersTo(replacement)).containsExactly(new Accepted(2, 3, 2, 0, 0));

        assertThat(afterApplying(5)).containsExactly(new Accepted(2, 3, 2, 0, 6));
    }

    @Test
    void nothingIsRepeatedToAFormerLeader() {
        answersTo(new AppendEntries(3, 2, 2, new LogPosition(20, 2), List.of(), 5, 0));

        assertThat(afterApplying(5)).isEmpty();
    }
}
