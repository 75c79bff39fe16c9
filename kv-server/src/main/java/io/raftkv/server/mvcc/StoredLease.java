package io.raftkv.server.mvcc;

/**
 * A lease: keys that are deleted together unless a client renews the lease in time. This record is the same on all
 * members, while each member measures the time by its own clock.
 *
 * @param id the id that clients use
 * @param ttlSeconds the granted time, to which each renewal resets the lease
 * @param renewedAt the index of the log entry that granted or last renewed the lease
 * @param remainingSeconds the remaining time that the leader last recorded after that entry, 0 if none was recorded
 */
public record StoredLease(long id, long ttlSeconds, long renewedAt, long remainingSeconds) {

    /** The remaining time when this record was written. */
    public long secondsLeft() {
        return remainingSeconds == 0 ? ttlSeconds : remainingSeconds;
    }

    public StoredLease renewedAt(long index) {
        return new StoredLease(id, ttlSeconds, index, 0);
    }

    public StoredLease withRemaining(long seconds) {
        return new StoredLease(id, ttlSeconds, renewedAt, seconds);
    }
}
