package io.raftkv.jepsen.sim.internal;

import io.raftkv.jepsen.workload.internal.CompactedException;
import io.raftkv.jepsen.workload.internal.NotDoneException;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.KvException;
import java.util.concurrent.CompletableFuture;

/** For replicas without gRPC: separates failures after which a request certainly had no effect from those with an unknown outcome. */
final class Refusals {

    private Refusals() {}

    static <T> CompletableFuture<T> told(CompletableFuture<T> outcome) {
        return outcome.exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                switch (RaftNode.causeOf(failure)) {
                    case RaftException.OutcomeUnknown unknown -> unknown;
                    case RaftException refused -> new NotDoneException(String.valueOf(refused.getMessage()));
                    case KvException refused
                    when refused.error() == KvError.COMPACTED ->
                        new CompactedException(refused.error().text());
                    case KvException refused ->
                        new NotDoneException(refused.error().text());
                    case Throwable other -> other;
                }));
    }
}
