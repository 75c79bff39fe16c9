package io.raftkv.jepsen.lesson.mistake;

import io.raftkv.jepsen.lesson.clock.StampingClock;
import io.raftkv.jepsen.lesson.clock.Timestamp;
import java.util.function.LongSupplier;

/** Like {@link io.raftkv.jepsen.lesson.clock.HybridClock}, but with a bug. */
public final class ForgetfulHybridClock implements StampingClock {

    private final LongSupplier millis;
    private Timestamp latest = Timestamp.ZERO;

    /** @param millis the physical clock of the machine */
    public ForgetfulHybridClock(LongSupplier millis) {
        this.millis = millis;
    }

    @Override
    public Timestamp tick() {
        long now = Math.max(millis.getAsLong(), latest.time());
        latest = new Timestamp(now, 0); // the mistake
        return latest;
    }

    @Override
    public void observe(Timestamp seen) {
        latest = Timestamp.latest(latest, seen);
    }
}
