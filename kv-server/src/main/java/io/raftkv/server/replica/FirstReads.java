package io.raftkv.server.replica;

import io.raftkv.raft.node.RaftNode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** When a replica that has just started begins to answer serializable reads. The futures never fail. */
final class FirstReads {

    /** In election timeouts. A member needs two to notice that its leader or its majority is gone; one is a margin. */
    private static final int WAIT_AT_FIRST_START = 3;

    private FirstReads() {}

    /** Completes when the node has applied all that is committed now, or when a linearizable read would time out. */
    static CompletableFuture<?> afterCatchingUp(RaftNode<?> node) {
        return node.read().handle((index, noLeader) -> null);
    }

    /**
     * Like {@link #afterCatchingUp}, but gives up sooner if the node then knows no leader, because this replica has shown no
     * newer state. Without any wait, an initial member that starts late would report that the cluster's keys do not exist.
     */
    static CompletableFuture<?> atFirstStart(
            RaftNode<?> node, Duration electionTimeout, Function<Duration, CompletableFuture<Void>> timer) {
        var caughtUp = afterCatchingUp(node);
        var hasNoLeader = new CompletableFuture<Void>();
        // Not multipliedBy, which would make each start compute the tables of BigDecimal.
        var wait = Duration.ofNanos(WAIT_AT_FIRST_START * electionTimeout.toNanos());
        var unused = timer.apply(wait).thenRun(() -> {
            if (node.status().leader() == 0) {
                hasNoLeader.complete(null);
            }
        });
        return CompletableFuture.anyOf(caughtUp, hasNoLeader);
    }
}
