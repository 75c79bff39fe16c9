package io.raftkv.jepsen.explore;

import java.time.Duration;
import java.util.function.BiFunction;

/**
 * Searches the states of the core that the class loader of this class has loaded. Given the bounds and a time, it answers
 * with what was broken, the number of events that led there, and the run for the explorer, separated by tabs; or with
 * nothing.
 */
public final class SearchInside implements BiFunction<int[], Duration, String> {

    @Override
    public String apply(int[] bounds, Duration within) {
        return new StateSpace(new Bounds(bounds[0], bounds[1], bounds[2], bounds[3], bounds[4], bounds[5]))
                .search(progress -> progress.elapsed().compareTo(within) < 0)
                .map(found -> found.guarantee() + "\t" + found.way().size() + "\t" + found.explorerRun())
                .orElse("");
    }
}
