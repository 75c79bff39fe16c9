package io.raftkv.jepsen.real;

import io.raftkv.raft.sim.Fault;

/** The faults that depend on the kind of server, because they need its API or its files. */
public interface TargetFaults {
    /** The reason why any fault is impossible with this kind of server; empty if nothing speaks against it. */
    String objection(Fault fault);

    /** Returns whether the fault hit anything. A fault that hits only later runs {@code onLateHit} then. */
    boolean inject(Fault fault, Runnable onLateHit);

    void healAll();
}
