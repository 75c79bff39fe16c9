package io.raftkv.jepsen.lesson.clock;

/** Gives the events of one process timestamps. */
public interface StampingClock {

    /** The timestamp of a new event of this process. */
    Timestamp tick();

    /** The process has learned of an event of another process. */
    void observe(Timestamp seen);
}
