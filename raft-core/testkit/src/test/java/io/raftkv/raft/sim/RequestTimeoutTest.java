package io.raftkv.raft.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.node.RaftNode;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A client waits for its answer no longer than the request timeout, however often the request was held back and tried again. */
@ExtendWith(SilentNodes.class)
class RequestTimeoutTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(5); // as SimulatedCluster has it

    private final Simulation simulation = new Simulation(1);
    private final SimulatedCluster<Long> cluster =
            new SimulatedCluster<>(simulation, 3, new Trace(0), (id, disk) -> new Journal());

    @Test
    void requestThatWaitedForALeaderHasOnlyTheRestOfItsTimeForTheAnswer() {
        simulation.runUntil(() -> cluster.leaders().size() == 1, Duration.ofSeconds(20));
        long leader = cluster.leaders().getFirst();
        long follower = leader == 3 ? 2 : 3;
        long other = 6 - leader - follower;
        var toFollower = List.of(new Link(leader, follower), new Link(other, follower));
        var fromFollower = List.of(new Link(follower, leader), new Link(follower, other));
        cluster.network().cut(toFollower);
        cluster.network().cut(fromFollower);
        simulation.runUntil(() -> cluster.node(follower).raft().leader() == 0, Duration.ofSeconds(20));

        RaftNode<Long> node = cluster.node(follower);
        CompletableFuture<?> write = node.propose(ByteBuffer.allocate(8));
        CompletableFuture<?> read = node.read();
        CompletableFuture<?> change = node.changeMembers(MembershipChange.of(new MembershipChange.Step.Remove(other)));
        simulation.runFor(TIMEOUT.dividedBy(2));
        cluster.network().heal();
        cluster.network().cut(fromFollower); // it finds the leader, which hears nothing of it
        simulation.runFor(TIMEOUT.dividedBy(2).plusMillis(100));

        assertThat(node.raft().leader()).isEqualTo(leader);
        assertThat(write).isCompletedExceptionally();
        assertThat(read).isCompletedExceptionally();
        assertThat(change).isCompletedExceptionally();
    }
}
