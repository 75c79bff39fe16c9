package io.raftkv.server.lease;

import io.raftkv.client.proto.etcdserverpb.LeaseGrantRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseLeasesResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseRevokeRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseRevokeResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseStatus;
import io.raftkv.client.proto.etcdserverpb.LeaseTimeToLiveRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseTimeToLiveResponse;
import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.mvcc.ResponseLimit;
import io.raftkv.server.mvcc.StoredLease;
import io.raftkv.server.permissions.Access;
import io.raftkv.server.permissions.Caller;
import io.raftkv.server.proto.InternalRequest;
import io.raftkv.server.proto.RenewLeasesAnswer;
import io.raftkv.server.state.MvccStore;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Processes client requests about leases, on any member. Independent of gRPC. All methods return immediately.
 * Futures fail as those of {@link ReplicatedStore} do.
 */
public final class LeaseRequests {

    /** The longest TTL, in seconds; as in etcd. */
    private static final long MAX_TTL = 9_000_000_000L;

    /** The remaining time of an expired or unknown lease, as in etcd. */
    private static final long NOTHING_LEFT = -1;

    private final ReplicatedStore replicated;
    private final MvccStore store;
    private final Lessor lessor;
    private final Renewals renewals;
    private final RandomGenerator random;
    private final long minTtl;

    /** Null if this member has only its own clock. */
    private volatile @Nullable PeerLeaseTime peers;

    /**
     * Creates the service for this member's cluster.
     *
     * @param random draws the ids of leases; thread-safe
     * @param electionTimeout the minimum TTL is one and a half times as long
     */
    public LeaseRequests(
            ReplicatedStore replicated,
            MvccStore store,
            Lessor lessor,
            EarlyRenewals early,
            RandomGenerator random,
            Duration electionTimeout) {
        this.replicated = replicated;
        this.store = store;
        this.lessor = lessor;
        this.random = random;
        this.minTtl = Math.ceilDiv(electionTimeout.toMillis() * 3, 2_000);
        this.renewals = new Renewals(early.timer(), (caller, ids, onCommitted) -> {
            var request =
                    ids.toBuilder().setNonce(random.nextLong(1, Long.MAX_VALUE)).build();
            var proposal = replicated
                    .as(caller)
                    .proposeAsCaller(
                            InternalRequest.newBuilder().setRenewLeases(request).build(), RenewLeasesAnswer.class);
            early.lookFor(caller, request, proposal, onCommitted);
            return proposal;
        });
    }

    /**
     * Grants a lease. If the request has no id, the lease gets a random one. If the TTL is too short, it is raised to
     * the minimum.
     */
    public CompletableFuture<LeaseGrantResponse> grant(LeaseGrantRequest request, Caller caller) {
        if (request.getTTL() > MAX_TTL) {
            return CompletableFuture.failedFuture(new KvException(KvError.LEASE_TTL_TOO_LARGE));
        }
        var granted = LeaseGrantRequest.newBuilder()
                .setID(request.getID() == 0 ? random.nextLong(1, Long.MAX_VALUE) : request.getID())
                .setTTL(Math.max(minTtl, request.getTTL()));
        return replicated
                .as(caller)
                .proposeAsCaller(
                        InternalRequest.newBuilder().setGrantLease(granted).build(), LeaseGrantResponse.class);
    }

    /** Ends a lease and deletes its keys, which the caller needs the right to write. */
    public CompletableFuture<LeaseRevokeResponse> revoke(LeaseRevokeRequest request, Caller caller) {
        return replicated
                .as(caller)
                .proposeAsCaller(
                        InternalRequest.newBuilder().setRevokeLease(request).build(), LeaseRevokeResponse.class);
    }

    /**
     * Renews a lease for its full TTL. Completes with the TTL in seconds, or with 0 if the lease does not exist. The
     * caller needs the right to write the lease's keys. That is checked when the renewal is applied, and also
     * beforehand, so that a caller without it adds nothing to the log.
     */
    public CompletableFuture<Long> keepAlive(long id, Caller caller) {
        if (!store.auth().isEnabled()) {
            return renewals.renew(id, caller);
        }
        return replicated
                .readNow(() -> {
                    store.leases().requireWrite(id, caller);
                    return id;
                })
                .thenCompose(permitted -> renewals.renew(id, caller));
    }

    /** From now on, asks the leader for the remaining time of a lease. */
    public void askLeaderWith(PeerLeaseTime newPeers) {
        peers = newPeers;
    }

    /**
     * The remaining time of a lease and, if requested, its keys, which the caller then needs permission to read. The time is
     * the leader's, because a member that was down or cut off has begun to count late, and would promise too much. If the
     * leader does not tell it, it is this member's.
     */
    public CompletableFuture<LeaseTimeToLiveResponse> timeToLive(
            LeaseTimeToLiveRequest request, Caller caller, ResponseLimit limit) {
        return ownTimeToLive(request, caller, limit).thenCompose(own -> {
            var others = peers;
            long leader = lessor.otherLeader();
            if (others == null || leader == 0 || own.getTTL() == NOTHING_LEFT) {
                return CompletableFuture.completedFuture(own);
            }
            return others.secondsLeft(leader, request.getID())
                    .handle((seconds, noAnswer) ->
                            noAnswer == null ? own.toBuilder().setTTL(seconds).build() : own);
        });
    }

    /** The remaining seconds of a lease by this member's clock, after a linearizable read; 0 if it has ended. */
    public CompletableFuture<Long> ownSecondsLeft(long id) {
        return replicated.read(() -> {
            var lease = store.leases().find(id);
            return lease == null ? 0 : lessor.secondsLeft(lease);
        });
    }

    private CompletableFuture<LeaseTimeToLiveResponse> ownTimeToLive(
            LeaseTimeToLiveRequest request, Caller caller, ResponseLimit limit) {
        return replicated.read(() -> {
            var response = LeaseTimeToLiveResponse.newBuilder()
                    .setHeader(store.header())
                    .setID(request.getID());
            new Access(store.auth(), caller).requireUser();
            var lease = store.leases().find(request.getID());
            if (lease == null) {
                return response.setTTL(NOTHING_LEFT).build();
            }
            if (request.getKeys()) {
                response.addAllKeys(store.leases().keysOf(lease.id(), caller, limit));
            }
            return response.setTTL(lessor.secondsLeft(lease))
                    .setGrantedTTL(lease.ttlSeconds())
                    .build();
        });
    }

    /** The ids of all leases. The caller needs permission to read their keys. */
    public CompletableFuture<LeaseLeasesResponse> all(Caller caller, ResponseLimit limit) {
        return replicated.read(() -> {
            var response = LeaseLeasesResponse.newBuilder().setHeader(store.header());
            for (StoredLease lease : store.leases().all(caller, limit)) {
                response.addLeases(LeaseStatus.newBuilder().setID(lease.id()));
            }
            return response.build();
        });
    }
}
