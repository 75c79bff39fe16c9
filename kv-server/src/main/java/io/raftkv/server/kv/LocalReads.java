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
    private final CompletableFuture<?> caughtUp;

    /** {@code caughtUp} completes when this member has caught up after its start. */
    LocalReads(RaftNode<?> node, CompletableFuture<?> caughtUp) {
        this.node = node;
        this.caughtUp = caughtUp;
    }

    /** See {@link ReplicatedStore#linearize}. */
    CompletableFuture<Long> linearize() {
        return isStalled(node)
                ? CompletableFuture.failedFuture(new RaftException.TimedOut("this member lacks committed entries"))
                : node.read(RequestTimes.ofRead());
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

    /** A serializable read sees what this member has applied, once it has caught up after its start. */
    <T> CompletableFuture<T> read(boolean isSerializable, Executor threads, Read<T> read) {
        CompletableFuture<?> readable = isSerializable ? caughtUp : linearize();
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
