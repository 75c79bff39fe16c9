package io.raftkv.jepsen.checker;

import io.raftkv.jepsen.checker.txn.Dependency;
import io.raftkv.jepsen.checker.txn.Dependency.Kind;
import io.raftkv.jepsen.checker.txn.DependencyGraph;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the cycles of dependencies that a consistency model forbids, and gives them Adya's names: {@code G0} consists of
 * writes only, {@code G1c} of writes and reads, {@code G-single} has one anti-dependency, and {@code G2} has several. Of
 * these, snapshot isolation forbids those in which no two follow each other, which Elle calls {@code G-nonadjacent}. A name
 * ends in {@code -realtime} if the cycle exists only because of the real-time order.
 *
 * <p>Whether there is a forbidden cycle follows from strongly connected components, in linear time and without a limit.
 * Only the search for short examples is limited.
 */
final class Cycles {

    /** After visiting so many transactions, a search for one kind of cycle is content with what it has. */
    private static final long MAX_VISITS = 1_000_000;

    private final DependencyGraph graph;
    private final ConsistencyModel model;
    private final Map<String, List<Dependency>> shortest = new TreeMap<>();

    private Cycles(DependencyGraph graph, ConsistencyModel model) {
        this.graph = graph;
        this.model = model;
    }

    /** The shortest cycle found for each name. Empty only if the graph has no cycle that the model forbids. */
    static Map<String, List<Dependency>> of(DependencyGraph graph, ConsistencyModel model) {
        var cycles = new Cycles(graph, model);
        cycles.find(EnumSet.noneOf(Kind.class));
        if (cycles.shortest.isEmpty() && model == ConsistencyModel.STRICT_SERIALIZABLE) {
            cycles.find(EnumSet.of(Kind.REALTIME));
        }
        return cycles.shortest;
    }

    private void find(Set<Kind> always) {
        find(graph, Kind.WW, always, Kind.WW);
        if (model.forbids("G1c")) {
            find(graph, Kind.WR, always, Kind.WW, Kind.WR);
        }
        if (model.forbids("G-single")) {
            find(graph.withoutAdjacentAntiDependencies(), Kind.RW, always, Kind.WW, Kind.WR, Kind.RW);
        }
        if (model.forbids("G2")) {
            find(graph, Kind.RW, always, Kind.WW, Kind.WR, Kind.RW);
        }
    }

    /** Finds cycles that begin with a dependency of kind {@code start}, and have only these kinds. */
    private void find(DependencyGraph searched, Kind start, Set<Kind> always, Kind... kinds) {
        Set<Kind> all = EnumSet.copyOf(List.of(kinds));
        all.addAll(always);
        int[] components = searched.components(all);
        long visitsBefore = searched.visits();
        // Each of these is on a cycle, so the first one already proves the violation.
        for (Dependency first : searched.inside(components, start)) {
            var cycle = new ArrayList<>(List.of(first));
            cycle.addAll(searched.shortestWay(first.to(), first.from(), all, components));
            cycle.replaceAll(graph::original);
            shortest.merge(name(cycle, model), cycle, (one, other) -> one.size() <= other.size() ? one : other);
            if (searched.visits() - visitsBefore > MAX_VISITS) {
                return;
            }
        }
    }

    static String name(List<Dependency> cycle, ConsistencyModel model) {
        long antiDependencies =
                cycle.stream().filter(edge -> edge.kind() == Kind.RW).count();
        String name;
        if (antiDependencies > 0) {
            name = antiDependencies == 1 ? "G-single" : model.forbids("G2") ? "G2" : "G-nonadjacent";
        } else {
            name = cycle.stream().anyMatch(edge -> edge.kind() == Kind.WR) ? "G1c" : "G0";
        }
        return cycle.stream().anyMatch(edge -> edge.kind() == Kind.REALTIME) ? name + "-realtime" : name;
    }
}
