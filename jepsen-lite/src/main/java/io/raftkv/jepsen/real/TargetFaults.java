package io.raftkv.jepsen.real;

import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.jepsen.os.LoopDisks;
import io.raftkv.jepsen.run.internal.ActiveFaults;
import io.raftkv.raft.sim.Fault;
import java.util.Map;

/** The faults that depend on the kind of server, because they need its API or its files. */
public interface TargetFaults {
    /** The reason why any fault is impossible with this kind of server; empty if nothing speaks against it. */
    String problem(Fault fault);

    /** Returns whether the fault hit anything. A fault that hits only later runs {@code onLateHit} then. */
    boolean inject(Fault fault, Runnable onLateHit);

    /** Why the {@linkplain Step#isAction actions} of a nemesis are impossible; empty if they are possible. */
    default String whyImpossible(String nemesis) {
        return "it needs --system";
    }

    /** Begins an action that is possible. {@code onHit} runs when it has taken effect, perhaps later and on another thread. */
    default void perform(Step action, Runnable onHit) {
        throw new IllegalStateException("impossible: " + action);
    }

    /** Called on the thread of the faults after each step, with the faults that are then in force. */
    default void afterStep(ActiveFaults active) {}

    /** The disks of the servers. */
    default LoopDisks disks() {
        return LoopDisks.NONE;
    }

    /** See {@code World#variants}. */
    default Map<String, Boolean> variants(String nemesis) {
        return Map.of();
    }

    void healAll();
}
