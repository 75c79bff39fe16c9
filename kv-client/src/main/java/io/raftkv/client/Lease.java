package io.raftkv.client;

import io.raftkv.client.internal.ClientEnvironment;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A lease that is renewed until it is closed. Keys that are attached to it, see {@link Put#lease}, exist as long as
 * this program runs and can reach the cluster. Safe for use by many threads.
 *
 * <p>This client measures the time from before it sends a renewal, the server from after it has received the renewal.
 * So this client considers the lease lost before the cluster deletes its keys, unless this process is frozen for a
 * while. If an action must not happen after the end of the lease, let the cluster check that, as
 * {@link HeldLock#held()} shows.
 */
public final class Lease implements AutoCloseable {
    /** The delay after a failed renewal, which has already tried all servers. */
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final Leases leases;
    private final ClientEnvironment environment;
    private final long id;
    private final Duration ttl;

    /** Completes with the reason why the lease has ended. */
    private final CompletableFuture<String> lost = new CompletableFuture<>();

    private volatile long endNanos;

    /** Why the last renewal was refused; null if it was not. */
    private volatile @Nullable String refusal;

    private Lease(Leases leases, LeaseGrantResult granted, long requestedNanos) {
        this.leases = leases;
        this.environment = leases.environment();
        this.id = granted.id();
        this.ttl = granted.ttl();
        this.endNanos = requestedNanos + nanos(ttl);
    }

    static CompletableFuture<Lease> start(Leases leases, Duration ttl) {
        long now = leases.environment().clock().nanoTime();
        CompletableFuture<Lease> started = leases.grantAsync(ttl).thenApply(granted -> {
            var lease = new Lease(leases, granted, now);
            lease.endUnlessRenewed();
            lease.renewAfter(lease.restOfInterval(now));
            return lease;
        });
        return Cancellation.releasing(started, unwanted -> {
            unwanted.lost.complete("its future was cancelled");
            leases.revokeInBackground(unwanted.id);
        });
    }

    /** The id of the lease, for {@link Put#lease}. */
    public long id() {
        return id;
    }

    /** How long the lease lasts after its last renewal. */
    public Duration ttl() {
        return ttl;
    }

    /** Whether the lease or its client was closed, or it may have ended because it could not be renewed. */
    public boolean isLost() {
        if (leases.isClosed()) {
            lost.complete("the client was closed");
        } else if (endNanos - now() <= 0) {
            lost.complete(reasonAtExpiry());
        }
        return lost.isDone();
    }

    /** Completes when {@link #isLost()} becomes true; if the client was closed, at the latest when a renewal is due. */
    public CompletableFuture<Void> lost() {
        return lost.thenAccept(reason -> {});
    }

    /**
     * Ends the lease, which deletes its keys. If no server can be reached, the cluster deletes them when the lease
     * expires.
     */
    @Override
    public void close() {
        end("it was released");
    }

    /** Why {@link #isLost()} is true; null if it is false. */
    @Nullable
    String lossReason() {
        return isLost() ? lost.join() : null;
    }

    /** The {@link #lossReason} if no further renewal succeeds. */
    String reasonAtExpiry() {
        var refused = refusal;
        return "its lease could not be renewed in time" + (refused == null ? "" : " (" + refused + ")");
    }

    /** How long the lease lasts without another renewal; zero if it is lost. */
    Duration remaining() {
        return isLost() ? Duration.ZERO : Duration.ofNanos(Math.max(0, endNanos - now()));
    }

    Duration renewalInterval() {
        return ttl.dividedBy(3);
    }

    /** Like {@link #close}, with another {@link #lossReason}. */
    void end(String reason) {
        if (lost.complete(reason)) {
            try {
                Blocking.join(leases.revoke(id, RequestKind.REPEATABLE_WRITE));
            } catch (KvException unreachableOrGone) {
                // The lease has already ended or will soon expire.
            }
        }
    }

    /** Converts a TTL to nanoseconds. Longer TTLs count as 292 years. */
    private static long nanos(Duration ttl) {
        return TimeUnit.SECONDS.toNanos(ttl.toSeconds());
    }

    /** The TTL counts from the request, so a slow response must not delay the next renewal. */
    private Duration restOfInterval(long requestedNanos) {
        return renewalInterval().minusNanos(now() - requestedNanos);
    }

    private void renewAfter(Duration delay) {
        environment.schedule(delay.toNanos(), this::renew);
    }

    private void renew() {
        if (isLost()) {
            return;
        }
        long now = now();
        var _ = leases.keepAliveWithin(id, remaining()).whenComplete((renewed, failure) -> {
            var refused = failure != null && Login.causeOf(failure) instanceof RequestRefusedException e ? e : null;
            refusal = refused == null ? null : refused.getMessage();
            if (failure == null) {
                endNanos = now + nanos(renewed.ttl());
                endUnlessRenewed();
                renewAfter(restOfInterval(now));
            } else if (refused != null && refused.code().equals("NOT_FOUND")) {
                lost.complete("its lease was revoked or has expired");
            } else {
                // Any other refusal, such as that of a login, says nothing about the lease.
                renewAfter(PAUSE);
            }
        });
    }

    private void endUnlessRenewed() {
        environment.schedule(endNanos - now(), this::isLost);
    }

    private long now() {
        return environment.clock().nanoTime();
    }
}
