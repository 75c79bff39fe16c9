package io.raftkv.jepsen.lesson.clock;

/**
 * Lamport's logical clock counts events. An event that follows from another one has the later timestamp. The reverse is
 * not true: a later timestamp says nothing if neither process knew of the other.
 */
public final class LamportClock implements StampingClock {

    private long events;

    @Override
    public Timestamp tick() {
        events++;
        return new Timestamp(events, 0);
    }

    @Override
    public void observe(Timestamp seen) {
        events = Math.max(events, seen.time());
    }
}
