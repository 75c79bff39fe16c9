package io.raftkv.raft.internal.node.loop;

import io.raftkv.raft.node.LoopBody;
import java.util.function.Consumer;

/**
 * A loop body that never runs again after it has failed, because a failure may leave its data half changed. It reports
 * the failure once.
 */
public final class FailStop implements LoopBody {

    private final LoopBody body;
    private final Consumer<Throwable> onFailure;
    private boolean failed;

    public FailStop(LoopBody body, Consumer<Throwable> onFailure) {
        this.body = body;
        this.onFailure = onFailure;
    }

    @Override
    public long run(long now) {
        if (failed) {
            return WHEN_WOKEN;
        }
        try {
            return body.run(now);
        } catch (Throwable e) { // a state in another language may throw a checked exception
            failed = true;
            onFailure.accept(e);
            return WHEN_WOKEN;
        }
    }
}
