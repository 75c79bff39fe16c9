package io.raftkv.raft.scenario;

/** Observes a scenario. Called on the thread that plays it, which waits meanwhile. */
@FunctionalInterface
public interface Audience {

    /** Ignores everything. */
    Audience NOBODY = event -> {};

    /** Called for each event. */
    void see(Event event);
}
