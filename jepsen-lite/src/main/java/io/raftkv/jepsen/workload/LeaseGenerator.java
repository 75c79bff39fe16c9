package io.raftkv.jepsen.workload;

import static io.raftkv.jepsen.workload.Chance.anyOf;

import io.raftkv.client.proto.etcdserverpb.LeaseKeepAliveRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseKeepAliveResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseLeasesRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseRevokeRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseTimeToLiveRequest;
import io.raftkv.jepsen.model.EtcdMessage;
import io.raftkv.jepsen.workload.internal.Etcd;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Draws requests about leases that never expire, and about leases that were revoked. */
final class LeaseGenerator {
    /** Thirty years, so that no fault of a clock ends a lease. */
    private static final long TTL_SECONDS = 1_000_000_000;

    /** The longest that an etcd grants. */
    private static final long LONGEST_TTL_SECONDS = 9_000_000_000L;

    private static final int MAX_LEASES = 3;

    private final List<Long> granted = new ArrayList<>();
    private long lastId;

    /** The lease that was revoked last; 0 before the first. */
    private long revoked;

    /** The lease for a put, which mostly exists; 0 for none. */
    long forKey(RandomGenerator random) {
        return granted.isEmpty() || random.nextInt(12) == 0 ? revoked : anyOf(random, granted);
    }

    /** A lease that mostly exists, and never 0. */
    private long any(RandomGenerator random) {
        if (granted.isEmpty() || random.nextInt(5) == 0) {
            return revoked == 0 ? lastId + 1 : revoked;
        }
        return anyOf(random, granted);
    }

    /** Grants or revokes a lease. */
    Attempt change(RandomGenerator random) {
        if (granted.size() >= MAX_LEASES && random.nextInt(6) > 0) {
            var revoke = LeaseRevokeRequest.newBuilder().setID(any(random));
            return StoreAttempts.of("LeaseRevoke", revoke.build(), Store::revokeLease);
        }
        long id = switch (granted.size() >= MAX_LEASES ? 0 : random.nextInt(8)) {
            case 0 -> any(random);
            case 1 -> revoked;
            case 2 -> 0; // the store chooses
            case 3 -> - ++lastId;
            default -> ++lastId;
        };
        long ttl = random.nextInt(6) == 0 ? LONGEST_TTL_SECONDS + random.nextInt(2) : TTL_SECONDS + lastId;
        return StoreAttempts.of("LeaseGrant", Etcd.grant(id, ttl), Store::grantLease);
    }

    /** Asks about leases, or renews one. */
    Attempt query(RandomGenerator random) {
        long id = any(random);
        return switch (random.nextInt(4)) {
            case 0 -> StoreAttempts.of("LeaseLeases", LeaseLeasesRequest.getDefaultInstance(), Store::leases);
            case 1 -> StoreAttempts.of("LeaseKeepAlive", Etcd.keepAlive(id), LeaseGenerator::keepAlive);
            default ->
                StoreAttempts.of(
                        "LeaseTimeToLive",
                        LeaseTimeToLiveRequest.newBuilder()
                                .setID(id)
                                .setKeys(random.nextInt(4) > 0)
                                .build(),
                        Store::timeToLive);
        };
    }

    /** A deposed leader of etcd may renew a lease that has ended. It cannot complete a linearizable read first. */
    private static CompletableFuture<LeaseKeepAliveResponse> keepAlive(Store store, LeaseKeepAliveRequest request) {
        return store.rpc().filter(Rpc::isRaftKv).isPresent()
                ? store.keepAlive(request)
                : store.range(Etcd.get("nothing")).thenCompose(read -> store.keepAlive(request));
    }

    /** Notes the end of any operation. The response is null if there is none. */
    void ended(String function, EtcdMessage request, @Nullable EtcdMessage response) {
        if (function.equals("LeaseRevoke")) {
            revoked = request.number("ID");
            granted.remove(Long.valueOf(revoked));
        } else if (function.equals("LeaseGrant") && response != null && !granted.contains(response.number("ID"))) {
            granted.add(response.number("ID"));
        }
    }
}
