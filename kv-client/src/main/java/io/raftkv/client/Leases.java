package io.raftkv.client;

import io.raftkv.client.internal.ClientEnvironment;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseGrpc;
import io.raftkv.client.proto.etcdserverpb.LeaseKeepAliveRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseLeasesRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseRevokeRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseTimeToLiveRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Individual requests about leases. To keep a lease as long as this program runs, use {@link KvClient#lease}, which
 * renews it automatically.
 *
 * <p>Safe for use by many threads. The methods throw the same exceptions as those of {@link KvClient}.
 */
public final class Leases {
    private final RequestSender sender;

    Leases(RequestSender sender) {
        this.sender = sender;
    }

    boolean isClosed() {
        return sender.isClosed();
    }

    ClientEnvironment environment() {
        return sender.environment();
    }

    /**
     * Grants a lease. If no response arrives, the request is sent again. If the first request was executed too, its
     * unused lease expires on its own.
     *
     * @param ttl how long the lease lasts without a renewal, rounded up to whole seconds; the server may raise it
     */
    public LeaseGrantResult grant(Duration ttl) {
        return Blocking.join(grantAsync(ttl));
    }

    /** Like {@link #grant}, without blocking. */
    public CompletableFuture<LeaseGrantResult> grantAsync(Duration ttl) {
        long seconds = ttl.toSeconds() + (ttl.toNanosPart() > 0 && ttl.toSeconds() < Long.MAX_VALUE ? 1 : 0);
        var request = LeaseGrantRequest.newBuilder().setTTL(seconds).build();
        CompletableFuture<LeaseGrantResult> granted = sender.send(
                        LeaseGrpc.getLeaseGrantMethod(), request, RequestKind.REPEATABLE_WRITE)
                .thenApply(ResponseMessages::of);
        return Cancellation.releasing(granted, unwanted -> revokeInBackground(unwanted.id()));
    }

    /** If it fails, the lease expires. */
    void revokeInBackground(long id) {
        var _ = revoke(id, RequestKind.REPEATABLE_WRITE);
    }

    /**
     * Ends a lease and deletes its keys.
     *
     * @throws RequestRefusedException if there is no such lease
     */
    public void revoke(long id) {
        Blocking.join(revokeAsync(id));
    }

    /** Like {@link #revoke}, without blocking. */
    public CompletableFuture<Void> revokeAsync(long id) {
        return Cancellation.withoutResult(revoke(id, RequestKind.WRITE));
    }

    /** Like {@link #revoke}, and returns which member answered and the revision. */
    public LeaseRevokeResult revokeForResult(long id) {
        return Blocking.join(revokeForResultAsync(id));
    }

    /** Like {@link #revokeForResult}, without blocking. */
    public CompletableFuture<LeaseRevokeResult> revokeForResultAsync(long id) {
        return revoke(id, RequestKind.WRITE);
    }

    CompletableFuture<LeaseRevokeResult> revoke(long id, RequestKind kind) {
        var request = LeaseRevokeRequest.newBuilder().setID(id).build();
        return Cancellation.map(sender.send(LeaseGrpc.getLeaseRevokeMethod(), request, kind), ResponseMessages::of);
    }

    /**
     * Renews a lease once.
     *
     * @return how long the lease lasts from now on without another renewal
     * @throws RequestRefusedException if there is no such lease
     */
    public Duration keepAlive(long id) {
        return Blocking.join(keepAliveAsync(id));
    }

    /** Like {@link #keepAlive}, without blocking. */
    public CompletableFuture<Duration> keepAliveAsync(long id) {
        return Cancellation.map(keepAliveForResultAsync(id), LeaseKeepAliveResult::ttl);
    }

    /** Like {@link #keepAlive}, and returns which member answered and the revision, too. */
    public LeaseKeepAliveResult keepAliveForResult(long id) {
        return Blocking.join(keepAliveForResultAsync(id));
    }

    /** Like {@link #keepAliveForResult}, without blocking. */
    public CompletableFuture<LeaseKeepAliveResult> keepAliveForResultAsync(long id) {
        return keepAliveWithin(id, sender.requestTimeout());
    }

    /** Shortens the request timeout to {@code limit}, so that another server is tried while the lease still lasts. */
    CompletableFuture<LeaseKeepAliveResult> keepAliveWithin(long id, Duration limit) {
        var request = LeaseKeepAliveRequest.newBuilder().setID(id).build();
        var timeout = limit.compareTo(sender.requestTimeout()) < 0 ? limit : sender.requestTimeout();
        return Cancellation.map(
                sender.send(LeaseGrpc.getLeaseKeepAliveMethod(), request, RequestKind.REPEATABLE_WRITE, timeout),
                answer -> {
                    if (answer.getTTL() <= 0) {
                        throw new RequestRefusedException("etcdserver: requested lease not found", "NOT_FOUND", null);
                    }
                    return ResponseMessages.of(answer);
                });
    }

    /**
     * Returns the remaining time of a lease, and the keys that are attached to it. If the lease does not exist, the
     * remaining time is null.
     */
    public LeaseTimeToLiveResult timeToLive(long id) {
        return Blocking.join(timeToLiveAsync(id));
    }

    /** Like {@link #timeToLive}, without blocking. */
    public CompletableFuture<LeaseTimeToLiveResult> timeToLiveAsync(long id) {
        var request =
                LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build();
        return Cancellation.map(
                sender.send(LeaseGrpc.getLeaseTimeToLiveMethod(), request, RequestKind.READ), ResponseMessages::of);
    }

    /** Lists all leases. */
    public LeaseListResult list() {
        return Blocking.join(listAsync());
    }

    /** Like {@link #list}, without blocking. */
    public CompletableFuture<LeaseListResult> listAsync() {
        return Cancellation.map(
                sender.send(
                        LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance(), RequestKind.READ),
                ResponseMessages::of);
    }
}
