package io.raftkv.server.lock;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantResponse;
import io.raftkv.server.lease.LeaseRequests;
import io.raftkv.server.permissions.Caller;
import java.util.concurrent.CompletableFuture;

/**
 * Lets clients wait for their turn in a {@link WaitQueue}. Thread-safe.
 *
 * @param line the line in which they wait
 * @param leases grants leases to clients that have none
 */
public record Waiters(WaitQueue line, LeaseRequests leases) {

    /**
     * The TTL, in seconds, of the lease that is granted to a client without one; as in etcd. Only the client can renew
     * it.
     */
    private static final long DEFAULT_TTL = 60;

    /** A view of this object for a client, which needs the permissions to read and write the keys of the line. */
    public Waiters as(Caller client) {
        return new Waiters(new WaitQueue(line.store().as(client), line.watches()), leases);
    }

    /**
     * The result when a client is first in the line.
     *
     * @param lease the lease that keeps the place
     * @param revision a revision at which the client was first
     */
    public record Won(QueueEntry place, long lease, long revision) {}

    /** A waiting client. */
    public final class Turn {
        private final ByteString name;
        private final CompletableFuture<Won> outcome = new CompletableFuture<>();

        private Turn(ByteString name) {
            this.name = name;
        }

        /** Completes when it is the client's turn. If waiting fails, the effect is that of {@link #giveUp}. */
        public CompletableFuture<Won> outcome() {
            return outcome;
        }

        /**
         * Stops waiting and gives up the client's place, unless {@link #outcome()} has already completed, or another
         * call with the same lease has taken the place over.
         */
        public void giveUp() {
            outcome.cancel(false);
        }

        private void take(WaitQueue.Claim claim, long lease) {
            var turn = line.awaitTurn(name, claim);
            var _ = turn.whenComplete((revision, failure) -> {
                if (failure == null) {
                    outcome.complete(new Won(claim.place(), lease, revision));
                } else {
                    outcome.completeExceptionally(failure);
                }
            });
            var _ = outcome.whenComplete((won, failure) -> {
                if (failure != null) {
                    turn.cancel(false);
                    line.withdraw(claim);
                }
            });
        }
    }

    /**
     * Adds a client to the line.
     *
     * @param name the name of the lock or election
     * @param lease the client's lease, 0 for a new one
     * @param value the value of the client's key
     */
    public Turn begin(ByteString name, long lease, ByteString value) {
        var turn = new Turn(name);
        var _ = leaseOf(lease)
                .thenCompose(known ->
                        line.join(name, known, value, turn.outcome).thenAccept(claim -> turn.take(claim, known)))
                .whenComplete((joined, failure) -> {
                    if (failure != null) {
                        turn.outcome.completeExceptionally(failure);
                    }
                });
        return turn;
    }

    private CompletableFuture<Long> leaseOf(long lease) {
        return lease != 0
                ? CompletableFuture.completedFuture(lease)
                : leases.grant(
                                LeaseGrantRequest.newBuilder()
                                        .setTTL(DEFAULT_TTL)
                                        .build(),
                                line.store().caller())
                        .thenApply(LeaseGrantResponse::getID);
    }
}
