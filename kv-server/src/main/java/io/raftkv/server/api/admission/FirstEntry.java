package io.raftkv.server.api.admission;

import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A log entry that a replica must apply before it serves any client: the copy of the users for a new keyspace, or the raise of the
 * revision for a restored one. Each replica proposes it, and the first one in the log counts. Thread-safe.
 */
public final class FirstEntry {

    /** For a replica that needs none. */
    public static final FirstEntry NONE = new FirstEntry(() -> false, () -> CompletableFuture.completedFuture(null));

    private final BooleanSupplier isMissing;
    private final Supplier<CompletableFuture<?>> propose;
    private CompletableFuture<?> attempt = CompletableFuture.completedFuture(null);

    /** The future of {@code propose} completes when this replica has applied its entry. */
    public FirstEntry(BooleanSupplier isMissing, Supplier<CompletableFuture<?>> propose) {
        this.isMissing = isMissing;
        this.propose = propose;
    }

    /** Whether this replica has not applied the entry yet. */
    public boolean isMissing() {
        return isMissing.getAsBoolean();
    }

    /** Completes when this replica has applied the entry. Fails like a proposal, and may then be called again. */
    public synchronized CompletableFuture<?> ensure() {
        if (!isMissing()) {
            return CompletableFuture.completedFuture(null);
        }
        if (attempt.isDone()) {
            attempt = propose.get();
        }
        return attempt;
    }
}
