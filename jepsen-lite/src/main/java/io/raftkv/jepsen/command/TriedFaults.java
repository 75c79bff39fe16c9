package io.raftkv.jepsen.command;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** The kinds of faults in the runs of a search. Good runs with pauses say nothing about partitions that never took effect. */
final class TriedFaults {
    private final List<List<String>> runs = new ArrayList<>();
    private final Set<String> struck = new HashSet<>();

    void addRun(List<String> nemeses, Predicate<String> hasStruck) {
        runs.add(nemeses);
        nemeses.stream().filter(hasStruck).forEach(struck::add);
    }

    /** The kinds that took effect in no run, sorted. */
    List<String> useless() {
        return runs.stream()
                .flatMap(List::stream)
                .filter(nemesis -> !struck.contains(nemesis))
                .distinct()
                .sorted()
                .toList();
    }

    /** Whether several runs had such a kind. In a single one, it may have missed by chance. */
    boolean wereOftenUseless() {
        return runs.stream().filter(nemeses -> !struck.containsAll(nemeses)).count() > 1;
    }
}
