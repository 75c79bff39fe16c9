package io.raftkv.server.lease;

import java.util.concurrent.CompletableFuture;

/** Asks another member of the same keyspace how much time it gives a lease. */
@FunctionalInterface
public interface PeerLeaseTime {
    /** That member's {@link LeaseRequests#ownSecondsLeft}. Fails within seconds if it does not answer. Does not block. */
    CompletableFuture<Long> secondsLeft(long member, long lease);
}
