package io.raftkv.raft.core;

import static io.raftkv.raft.core.Safety.UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** What a disk that is busy, hung or full does to the cluster of its server, and what it must not do. */
class DiskFaultsTest {

    private static final Duration HEARTBEAT = Duration.ofMillis(100);

    @Test
    void rejectionAcknowledgesNothingBecauseItsEntriesMayNotBeDurable() { // P Figure 2, rules for leaders
        Solo leader = Solo.leader();
        leader.commitAll();
        leader.propose();
        leader.propose();
        leader.acknowledge(1, 3);
        long term = leader.raft().currentTerm();
        leader.receive(new AppendEntriesResponse.Rejected(2, 1, term, 0, 3, new LogPosition(2, term)));
        leader.acknowledge(3, 1);
        assertThat(leader.raft().log().commitIndex()).as(UNSAFE).isLessThanOrEqualTo(1);
        assertThat(leader.raft().log().commitIndex()).isEqualTo(1);
    }

    @Test
    void leaderStaysWhileItsDiskAnswersHoweverMuchWaitsForIt() {
        Solo leader = Solo.leader();
        long behind = 20; // 2 s of writes wait for the disk, twice the election timeout
        for (int i = 0; i < 100; i++) {
            leader.propose();
            leader.pass(HEARTBEAT);
            long lastIndex = leader.raft().log().lastIndex();
            leader.acknowledge(2, lastIndex);
            leader.acknowledge(1, Math.max(0, lastIndex - behind));
            assertThat(leader.raft().isLeader()).as("after %d heartbeats", i).isTrue();
        }
    }

    @Test
    void serverWithAHungDiskKeepsNobodyFromElectingALeader() {
        for (int heartbeats = 0; heartbeats < 20; heartbeats++) {
            var cluster = Cluster.of(3, config -> config.withPriority(config.self() == 1 ? 100 : 1));
            cluster.elect(1);
            cluster.run(HEARTBEAT.multipliedBy(heartbeats)); // other random numbers each time
            cluster.stallDisk(1);
            cluster.propose(1, "x");
            cluster.run(Duration.ofSeconds(10));
            assertThat(cluster.server(1).isLeader()).isFalse();
            assertThat(cluster.server(2).isLeader() || cluster.server(3).isLeader())
                    .as("disk hung after %d heartbeats", heartbeats)
                    .isTrue();
        }
    }

    @Test
    void serverThatCannotWriteItsVoteAsksForNone() {
        var cluster = Cluster.of(3);
        cluster.stallDisk(1);
        cluster.campaign(1);
        assertThat(cluster.delivered(PreVote.class)).isEmpty();
        assertThat(cluster.server(1).currentTerm()).isZero();
        cluster.resumeDisk(1);
        cluster.settle();
        assertThat(cluster.server(1).isLeader()).isTrue();
    }

    /** A server whose disk is full answers heartbeats, and drops messages with entries. */
    @Test
    void followerThatTakesNoEntriesIsSentOneMessageInAHeartbeatInterval() {
        int messageBytes = 1000;
        var windows =
                new RaftConfig.Windows(messageBytes, 256, 64 * messageBytes, 64 * messageBytes, 64 * messageBytes);
        var cluster = Cluster.of(3, config -> config.withWindows(windows));
        cluster.elect(1);
        var dropped = new AtomicInteger();
        cluster.lose(message -> message.to() == 3
                && message instanceof AppendEntries request
                && !request.entries().isEmpty()
                && dropped.incrementAndGet() > 0);
        for (int i = 0; i < 200; i++) {
            var wholeMessage = ByteBuffer.allocate(messageBytes - LogEntry.OVERHEAD_BYTES);
            cluster.give(1, new Input.Proposed(List.of(new Proposal(i, wholeMessage))));
            cluster.settle();
        }
        cluster.run(Duration.ofSeconds(1));
        dropped.set(0);
        cluster.run(Duration.ofSeconds(10));
        assertThat(dropped.get()).isBetween(10, 101);
        cluster.heal();
        cluster.run(Duration.ofSeconds(1));
        assertThat(cluster.server(3).log().lastIndex())
                .isEqualTo(cluster.server(1).log().lastIndex());
    }
}
