package io.raftkv.raft.internal.node.request;

import io.raftkv.raft.core.Effects.RefusedTransfer;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.node.RaftException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Requests that wait for a leadership transfer (D 3.10). */
final class PendingTransfer {

    /**
     * One request: the requested new leader, or 0 for any; a future for the id of the actual new leader; and the
     * deadline.
     */
    record Waiting(long target, CompletableFuture<Long> answer, long deadline) {

        private void fail(String reason) {
            answer.completeExceptionally(new RaftException.TransferFailed(reason));
        }
    }

    private final Raft raft;

    /** The requests of this turn, which the core may have refused. */
    private final List<Waiting> asked = new ArrayList<>();

    private final List<Waiting> waiting = new ArrayList<>();

    PendingTransfer(Raft raft) {
        this.raft = raft;
    }

    int size() {
        return asked.size() + waiting.size();
    }

    /** Adds a request that was passed to the core. */
    void add(Waiting request) {
        asked.add(request);
    }

    /** Fails the requests of this turn that the core has refused. The others wait for the end of the transfer. */
    void refuse(List<RefusedTransfer> refusals) {
        for (Waiting request : asked) {
            refusals.stream()
                    .filter(refused -> refused.target() == request.target())
                    .findFirst()
                    .ifPresentOrElse(refused -> request.fail(describe(refused)), () -> waiting.add(request));
        }
        asked.clear();
    }

    private static String describe(RefusedTransfer refused) {
        String target = "server " + Long.toHexString(refused.target());
        return switch (refused.reason()) {
            case NOT_LEADER -> "this server is not the leader, so it cannot transfer the leadership";
            case NO_VOTER_ANSWERS -> "no other voter has answered within an election timeout, so none can take over";
            case TARGET_IS_SILENT -> target + " has not answered within an election timeout, so it cannot take over";
            case NOT_ANOTHER_VOTER -> target + " is not one of the other voters";
        };
    }

    /** Answers the requests when the transfer has ended, or when their time is up. */
    void check(long now) {
        if (waiting.isEmpty()) {
            return;
        }
        waiting.removeIf(next -> {
            boolean late = next.deadline() <= now;
            if (late) {
                next.fail("no new leader within the request timeout");
            }
            return late;
        });
        if (raft.isHandingOver()) {
            return;
        }
        if (raft.isLeader()) {
            fail("the target did not take over within an election timeout; this server still leads");
        } else if (raft.leader() != 0) {
            for (Waiting next : waiting) {
                if (next.target() == 0 || next.target() == raft.leader()) {
                    next.answer().complete(raft.leader());
                } else {
                    next.fail("another server became the leader: " + Long.toHexString(raft.leader()));
                }
            }
            waiting.clear();
        }
    }

    /** The node stops. */
    void stop() {
        waiting.addAll(asked);
        fail("the server stopped");
    }

    private void fail(String reason) {
        waiting.forEach(next -> next.fail(reason));
        waiting.clear();
    }
}
