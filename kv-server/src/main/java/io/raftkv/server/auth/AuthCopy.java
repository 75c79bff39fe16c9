package io.raftkv.server.auth;

import io.raftkv.client.proto.etcdserverpb.AuthStatusResponse;
import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.permissions.AuthChanges;
import io.raftkv.server.permissions.AuthState;
import io.raftkv.server.state.MvccStore;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Gives a new keyspace the users and roles of the first one. The catalog records only that this is wanted. Each replica
 * proposes the copy from its machine's replica of the first keyspace, and the first one in the log counts. Until a replica
 * has applied it, no permission can be checked there. Thread-safe.
 */
public final class AuthCopy {

    /** For a keyspace that begins without users. */
    public static final AuthCopy NONE = new AuthCopy(() -> false, () -> CompletableFuture.completedFuture(null));

    private final BooleanSupplier isMissing;
    private final Supplier<CompletableFuture<?>> propose;
    private CompletableFuture<?> attempt = CompletableFuture.completedFuture(null);

    private AuthCopy(BooleanSupplier isMissing, Supplier<CompletableFuture<?>> propose) {
        this.isMissing = isMissing;
        this.propose = propose;
    }

    /** The copy of {@code source} for the replica with this store. */
    public static AuthCopy of(Supplier<AuthState> source, MvccStore store, ReplicatedStore requests) {
        return new AuthCopy(
                () -> store.auth().isInitial(),
                () -> requests.propose(AuthChanges.copyOf(source.get()), AuthStatusResponse.class));
    }

    /** Whether this replica has not applied the copy yet. */
    public boolean isMissing() {
        return isMissing.getAsBoolean();
    }

    /** Completes when this replica has applied the copy. Fails like a proposal, and may then be called again. */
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
