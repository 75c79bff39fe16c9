package io.raftkv.jepsen.campaign;

import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.World;
import java.util.function.Consumer;

/** Makes a new world for each run. */
@FunctionalInterface
public interface Worlds {

    /** {@code progress} receives a line now and then during a long run. */
    World open(Plan plan, Consumer<String> progress);
}
