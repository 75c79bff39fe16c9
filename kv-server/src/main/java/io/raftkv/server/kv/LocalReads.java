package io.raftkv.server.kv;

import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.server.kv.ReplicatedStore.Read;
import io.raftkv.server.mvcc.KvException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Decides when this member's store may be read, and runs the reads. Thread-safe. */
public final class LocalReads {
    private final RaftNode<?> node;
    private volatile boolean hasCaughtUp;

    /** Never fails. After a crash, a store begins with an earlier state, and clients should not see time go backwards. */
    private final CompletableFuture<?> afterReplay;

    /**
     * For a node that has just started. Serializable reads wait until it has applied all that is committed now, or until a linearizable
     * read would time out.
     *
     * @param hasCaughtUp whether the store shows that this member {@linkplain ReplicatedStore#hasCaughtUp has caught up} in an earlier run
     */
    public LocalReads(RaftNode<?> node, boolean hasCaughtUp) {
        this.node = node;
        this.hasCaughtUp = hasCaughtUp;
        this.afterReplay = noteCaughtUp(node.read()).handle((index, noLeader) -> null);
    }

    /** For a store that is known to be up to date. */
    public LocalReads(RaftNode<?> node) {
        this.node = node;
        this.hasCaughtUp = true;
        this.afterReplay = CompletableFuture.completedFuture(null);
    }

    /** See {@link ReplicatedStore#hasCaughtUp}. */
    boolean hasCaughtUp() {
        return hasCaughtUp;
    }

    /** See {@link ReplicatedStore#linearize}. */
    CompletableFuture<Long> linearize() {
        return isStalled(node)
                ? CompletableFuture.failedFuture(new RaftException.TimedOut("this member lacks committed entries"))
                : noteCaughtUp(node.read(RequestTimes.ofRead()));
    }

    private CompletableFuture<Long> noteCaughtUp(CompletableFuture<Long> read) {
        return hasCaughtUp
                ? read
                : read.thenApply(index -> {
                    hasCaughtUp = true;
                    return index;
                });
    }

    /**
     * Whether a member has lacked committed entries for seconds, and has none to apply: its disk is full or stalled, it waits for a
     * snapshot, or the entries arrive slowly. A member that is merely slow at applying them is not stalled. Neither is one
     * without a leader, which should report that instead.
     */
    public static boolean isStalled(RaftNode<?> node) {
        if (node.entriesBehind() == 0) {
            return false;
        }
        var status = node.status();
        return status.leader() != 0
                && (status.appliedIndex() >= status.commitIndex()
                        || !node.diskStall().isZero());
    }

    /** A serializable read sees what this member has applied, once it has caught up. */
    <T> CompletableFuture<T> read(boolean isSerializable, Executor threads, Read<T> read) {
        CompletableFuture<?> readable = isSerializable && hasCaughtUp ? afterReplay : linearize();
        return readable.thenCompose(done -> readOn(threads, read));
    }

    static <T> CompletableFuture<T> readOn(Executor threads, Read<T> read) {
        var answer = new CompletableFuture<T>();
        threads.execute(() -> {
            try {
                answer.complete(read.run());
            } catch (KvException | RuntimeException e) {
                answer.completeExceptionally(e);
            }
        });
        return answer;
    }
}
