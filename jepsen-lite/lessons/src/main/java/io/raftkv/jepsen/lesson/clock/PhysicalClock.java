package io.raftkv.jepsen.lesson.clock;

import java.util.function.LongSupplier;

/** The clock of the machine. It knows nothing of other machines, and may be ahead of them or behind. */
public record PhysicalClock(LongSupplier millis) implements StampingClock {

    @Override
    public Timestamp tick() {
        return new Timestamp(millis.getAsLong(), 0);
    }

    @Override
    public void observe(Timestamp seen) {
        // Time does not depend on what a process has read.
    }
}
