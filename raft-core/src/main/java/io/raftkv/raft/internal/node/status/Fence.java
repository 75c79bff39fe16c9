package io.raftkv.raft.internal.node.status;

import io.raftkv.raft.internal.node.request.ObservedAnswer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One term in which a node leads. While a thread runs behind this fence, what it proposes at that node is appended in this term or
 * never. The fence belongs to the thread, so it also covers code that a job calls and that knows nothing of it. New threads do not
 * inherit it, because a pool would keep it for ever.
 *
 * @param node the listeners of the node, which know whether it still leads; null for {@link #NONE}
 */
public record Fence(@Nullable Listeners node, long term) {
    /** Restricts nothing. */
    public static final Fence NONE = new Fence(null, 0);

    private static final ThreadLocal<Fence> CURRENT = ThreadLocal.withInitial(() -> NONE);

    /** The fence of this thread. */
    public static Fence current() {
        return CURRENT.get();
    }

    /** Runs an action behind this fence, instead of the thread's own. */
    public <T> T call(Supplier<T> action) {
        Fence former = CURRENT.get();
        CURRENT.set(this);
        try {
            return action.get();
        } finally {
            CURRENT.set(former);
        }
    }

    /** Like {@link #call}. */
    public void run(Runnable action) {
        var _ = call(() -> {
            action.run();
            return true;
        });
    }

    /** A future with the same outcome, whose dependent actions run behind this fence. */
    public <T> CompletableFuture<T> around(CompletableFuture<T> answer) {
        return node == null ? answer : ObservedAnswer.completedOn(this::run, answer);
    }

    /** The term that proposals at this node must expect; 0 if it is another node, such as that of another group. */
    public long termAt(Listeners other) {
        return other.equals(node) ? term : 0;
    }

    /** Whether the node has noticed that it no longer leads in this term, or was closed. */
    public boolean isOver() {
        return node != null && !node.leadsIn(term);
    }
}
