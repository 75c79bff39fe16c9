package io.raftkv.jepsen.report;

import io.raftkv.jepsen.run.World;
import java.util.List;

/** A world whose runs can be replayed and shrunk, and that knows the messages of its run. Ask it after the run. */
public interface ReplayableWorld extends World {

    /** What the servers did. */
    RunTrace runTrace();

    /** Why another run of the same plan may have another history. */
    String whyHistoriesDiffer();

    /** Lines for the terminal that are no findings. */
    default List<String> notes() {
        return List.of();
    }
}
