package io.raftkv.jepsen.lesson.clock;

import java.util.function.LongSupplier;

/**
 * A hybrid logical clock shows the physical time, unless it has seen a later timestamp. Then it stays at that one and
 * counts, until the physical time has caught up. So an event that follows from another one has the later timestamp, and
 * no timestamp is further ahead than the fastest physical clock.
 */
public final class HybridClock implements StampingClock {

    private final LongSupplier millis;
    private Timestamp latest = Timestamp.ZERO;

    /** @param millis the physical clock of the machine */
    public HybridClock(LongSupplier millis) {
        this.millis = millis;
    }

    @Override
    public Timestamp tick() {
        long now = millis.getAsLong();
        latest = now > latest.time() ? new Timestamp(now, 0) : new Timestamp(latest.time(), latest.count() + 1);
        return latest;
    }

    @Override
    public void observe(Timestamp seen) {
        latest = Timestamp.latest(latest, seen);
    }
}
