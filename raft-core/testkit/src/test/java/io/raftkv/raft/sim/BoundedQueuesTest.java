package io.raftkv.raft.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.node.RaftException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Whatever is slow, what waits for it in a server's memory is bounded, and what is beyond the bound is refused at once. */
@ExtendWith(SilentNodes.class)
class BoundedQueuesTest {

    private static final int COMMAND_BYTES = 4096;
    private static final int MAX_UNCOMMITTED_BYTES = 64 * 1024; // as SimulatedCluster has it
    private static final int MAX_PENDING_REQUESTS = 1024;

    private final Simulation simulation = new Simulation(1);
    private final SimulatedCluster<Long> cluster =
            new SimulatedCluster<>(simulation, 3, new Trace(0), (id, disk) -> new Journal());

    @Test
    void proposalsThatWaitForALeaderAreBoundedInBytes() {
        leaveAlone(1);
        int taken = takenOf(100, () -> cluster.node(1).propose(ByteBuffer.allocate(COMMAND_BYTES)));
        assertThat(taken).isEqualTo(2 * MAX_UNCOMMITTED_BYTES / COMMAND_BYTES);
    }

    @Test
    void changesOfMembersThatWaitForALeaderAreBounded() {
        leaveAlone(1);
        var change = MembershipChange.of(new MembershipChange.Step.Remove(2));
        int taken = takenOf(MAX_PENDING_REQUESTS + 100, () -> cluster.node(1).changeMembers(change));
        assertThat(taken).isEqualTo(MAX_PENDING_REQUESTS);
    }

    /** The others are gone, and with them any leader. */
    private void leaveAlone(long server) {
        cluster.ids().stream().filter(id -> id != server).forEach(cluster::crash);
        simulation.runFor(Duration.ofSeconds(5));
        assertThat(cluster.node(server).raft().leader()).isZero();
    }

    /** How many of so many requests are not refused because of too many others. */
    private int takenOf(int requests, Supplier<CompletableFuture<?>> request) {
        List<CompletableFuture<?>> answers = java.util.stream.Stream.generate(() -> {
                    CompletableFuture<?> answer = request.get();
                    simulation.runFor(Duration.ofMillis(1));
                    return answer;
                })
                .limit(requests)
                .<CompletableFuture<?>>map(answer -> answer)
                .toList();
        return (int) answers.stream()
                .filter(answer -> !(answer.isCompletedExceptionally()
                        && answer.exceptionNow() instanceof RaftException.Overloaded))
                .count();
    }
}
