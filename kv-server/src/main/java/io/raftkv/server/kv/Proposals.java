package io.raftkv.server.kv;

import com.google.protobuf.Message;
import io.raftkv.common.ProposalWindow;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.mvcc.ResponseLimit;
import io.raftkv.server.proto.InternalRequest;
import io.raftkv.server.state.KvResult;
import io.raftkv.server.state.SpaceNeeded;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/**
 * Proposes this member's requests, within the limits for their size, for the store, and for unapplied bytes. Thread-safe.
 *
 * @param maxRequestBytes the maximum size of a request in the log
 */
public record Proposals(RaftNode<KvResult> node, int maxRequestBytes, SpaceQuota quota, ProposalWindow window) {

    /** {@code windowBytes} is how much of its large requests this member may have in the log before they are applied. */
    public Proposals(RaftNode<KvResult> node, int maxRequestBytes, SpaceQuota quota, long windowBytes) {
        this(node, maxRequestBytes, quota, new ProposalWindow(windowBytes, Runnable::run, Proposals::refusalBehind));
    }

    /** Completes when this member has applied the request. */
    <T extends Message> CompletableFuture<T> propose(
            InternalRequest request, Class<T> responseType, ResponseLimit limit) {
        byte[] command = request.toByteArray();
        if (command.length > maxRequestBytes) {
            return CompletableFuture.failedFuture(new KvException(KvError.REQUEST_TOO_LARGE));
        }
        if (!quota.admits(SpaceNeeded.by(request))) {
            return quota.refuse();
        }
        var times = RequestTimes.ofProposal(node);
        int weight = request.hasRenewLeases() ? 0 : command.length; // renewals skip the window, or leases could expire
        return window.propose(weight, () -> node.propose(ByteBuffer.wrap(command), times))
                .thenCompose(result -> answer(result, responseType, limit));
    }

    /**
     * The error for the proposals that wait for the window when an earlier proposal fails. They are all refused at once, because
     * without a leader each full window of proposals would wait for its own timeout in turn.
     */
    private static Throwable refusalBehind(Throwable failure) {
        var cause = RaftNode.causeOf(failure);
        boolean isAlsoTrueOfIt = cause instanceof RaftException.NoLeader || cause instanceof RaftException.DiskFull;
        return isAlsoTrueOfIt ? cause : new KvException(KvError.TOO_MANY_REQUESTS);
    }

    private static <T extends Message> CompletableFuture<T> answer(
            KvResult result, Class<T> responseType, ResponseLimit limit) {
        try {
            T answer = result.answer(responseType);
            if (!limit.takeAfterWrite(answer.getSerializedSize())) {
                throw new KvException(KvError.DONE_BUT_ANSWER_TOO_LARGE);
            }
            return CompletableFuture.completedFuture(answer);
        } catch (KvException refused) {
            return CompletableFuture.failedFuture(refused);
        }
    }
}
