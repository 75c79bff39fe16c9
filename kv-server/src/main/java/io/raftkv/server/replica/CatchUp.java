package io.raftkv.server.replica;

import io.raftkv.raft.node.RaftNode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** How long serializable reads wait after a start. The futures never fail. */
final class CatchUp {

    /** In election timeouts. After two, a member has noticed that its leader or its majority is gone. */
    private static final int WAIT_AT_FIRST_START = 3;

    private CatchUp() {}

    /** Completes when the node has applied all that is committed now, or when a linearizable read would time out. */
    static CompletableFuture<?> of(RaftNode<?> node) {
        return node.read().handle((index, noLeader) -> null);
    }

    /**
     * Like {@link #of}, but gives up sooner without a leader: no client has seen a newer state here. It still waits for a
     * leader's entries, because a founder that starts late would otherwise report that the cluster's keys do not exist.
     */
    static CompletableFuture<?> atFirstStart(
            RaftNode<?> node, Duration electionTimeout, Function<Duration, CompletableFuture<Void>> timer) {
        var caughtUp = of(node);
        var isAlone = new CompletableFuture<Void>();
        var unused = timer.apply(electionTimeout.multipliedBy(WAIT_AT_FIRST_START))
                .thenRun(() -> {
                    if (node.status().leader() == 0) {
                        isAlone.complete(null);
                    }
                });
        return CompletableFuture.anyOf(caughtUp, isAlone);
    }
}
