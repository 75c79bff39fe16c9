package io.raftkv.raft.core;

import java.util.ArrayDeque;

/**
 * A leader's lease (D 6.4.1): how long it may serve reads without asking the other servers. Such a read is current for
 * these reasons:
 *
 * <ol>
 *   <li>A follower that hears from the leader votes for no other server for an election timeout T by its own clock
 *       ({@link Follower#trustsLeader}, {@link Raft#isDisruptive}); this still holds when it learns of a higher term
 *       ({@link Follower#onHigherTerm}), and when it restarts ({@link Follower#afterRestart}).
 *   <li>Majorities overlap, so a new leader needs the vote of a server that has confirmed a round. No leader is
 *       elected, and nothing else is committed, before T has passed on that server since it received the round. It
 *       received the round after the leader had started to send it, so the lease counts from that start, not from the
 *       arrival of the responses, which may be much later (known bug lease-read-clock).
 *   <li>A clock is at most {@code maxClockDrift} faster or slower than real time. T on the fastest clock takes T / (1 +
 *       drift) of real time. In that time the slowest clock, which may be the leader's, advances by T (1 - drift) / (1
 *       + drift). The lease lasts that long.
 *   <li>A server that the leader has told to take over gets votes in spite of all this (D 3.10), at once or much later.
 *       From then on this leader has no lease.
 *   <li>Until then the leader's commit index is the highest of all servers, once it has committed an entry of its own
 *       term ({@link Leader#hasCommittedInItsTerm}). A read at that index therefore misses no committed entry.
 * </ol>
 *
 * <p>If a clock drifts more than stated, or stands still while its server is suspended, the third step fails and a read
 * may be stale. For this reason leases are off by default.
 */
final class Lease {

    private static final long NONE = Long.MIN_VALUE;

    private record Sent(long round, long time) {}

    /** How long the lease lasts, in nanoseconds; 0 when reads rely on no lease. */
    private final long lengthNanos;

    /** Rounds that are not confirmed yet, and when each one started. */
    private final ArrayDeque<Sent> unconfirmed = new ArrayDeque<>();

    /** When the lease ends, in nanoseconds. */
    private long end = NONE;

    private boolean isRevoked;

    Lease(RaftConfig config) {
        this.lengthNanos = config.readPolicy() instanceof ReadPolicy.Lease(double maxClockDrift)
                ? lengthNanos(maxClockDrift, config.electionTimeout().toNanos())
                : 0;
    }

    /** Whether reads rely on leases, so that heartbeats must renew this one. */
    boolean isWanted() {
        return lengthNanos > 0;
    }

    /** A round is being sent. If it is confirmed, the lease counts from now. */
    void begin(long round, long now) {
        if (isWanted()) {
            unconfirmed.add(new Sent(round, now));
        }
    }

    /** A majority has confirmed this round, and all before it. */
    void confirm(long round) {
        while (!unconfirmed.isEmpty() && unconfirmed.getFirst().round() <= round) {
            end = unconfirmed.removeFirst().time() + lengthNanos;
        }
    }

    /** Ends the lease for good, because another server has been told to depose this leader. */
    void revoke() {
        isRevoked = true;
    }

    /** Whether no other leader can have been elected yet, provided that the clocks stay within their bound. */
    boolean isInForce(long now) {
        return !isRevoked && now < end;
    }

    /** How long a lease lasts on the leader's clock, in nanoseconds, when clocks drift by at most this share. */
    static long lengthNanos(double maxClockDrift, long electionTimeoutNanos) {
        return (long) (electionTimeoutNanos * (1 - maxClockDrift) / (1 + maxClockDrift));
    }
}
