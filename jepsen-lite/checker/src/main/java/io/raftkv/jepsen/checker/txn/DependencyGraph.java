package io.raftkv.jepsen.checker.txn;

import io.raftkv.jepsen.checker.txn.Dependency.Kind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The order that is necessary between transactions. Finds connected components and shortest paths over dependencies of
 * given kinds.
 */
public final class DependencyGraph {
    private final List<List<Dependency>> outgoing = new ArrayList<>();
    private long visits;

    public DependencyGraph(int transactions) {
        for (int i = 0; i < transactions; i++) {
            outgoing.add(new ArrayList<>());
        }
    }

    /** Adds a dependency, unless it is one of a transaction on itself. */
    public void add(int from, int to, Kind kind, String reason) {
        if (from != to) {
            outgoing.get(from).add(new Dependency(from, to, kind, reason));
        }
    }

    /**
     * A graph whose cycles are those of this one in which no anti-dependency follows another. These are exactly the cycles that
     * snapshot isolation forbids (Cerone and Gotsman 2016). It has each transaction twice: anti-dependencies lead only to
     * the second copy, and leave only from the first.
     */
    public DependencyGraph withoutAdjacentAntiDependencies() {
        int size = outgoing.size();
        var doubled = new DependencyGraph(2 * size);
        outgoing.stream().flatMap(List::stream).forEach(edge -> {
            if (edge.kind() == Kind.RW) {
                doubled.add(edge.from(), size + edge.to(), edge.kind(), edge.reason());
            } else {
                doubled.add(edge.from(), edge.to(), edge.kind(), edge.reason());
                doubled.add(size + edge.from(), edge.to(), edge.kind(), edge.reason());
            }
        });
        return doubled;
    }

    /** The dependency of this graph for one that may be of {@link #withoutAdjacentAntiDependencies}. */
    public Dependency original(Dependency edge) {
        return new Dependency(edge.from() % outgoing.size(), edge.to() % outgoing.size(), edge.kind(), edge.reason());
    }

    public List<Dependency> from(int transaction) {
        return outgoing.get(transaction);
    }

    /** How many transactions {@link #shortestWay} has visited in all. */
    public long visits() {
        return visits;
    }

    /** All dependencies of a kind within a component. Each of them is on a cycle. */
    public List<Dependency> inside(int[] components, Kind kind) {
        return outgoing.stream()
                .flatMap(List::stream)
                .filter(edge -> edge.kind() == kind && components[edge.from()] == components[edge.to()])
                .toList();
    }

    public boolean isAcyclic() {
        return Arrays.stream(components(Set.of(Kind.values()))).distinct().count() == outgoing.size();
    }

    /** The number of the strongly connected component of each transaction (Tarjan's algorithm, without recursion). */
    public int[] components(Set<Kind> kinds) {
        int size = outgoing.size();
        int[] component = new int[size];
        int[] index = new int[size];
        int[] low = new int[size];
        int[] edge = new int[size];
        Arrays.fill(component, -1);
        var open = new ArrayDeque<Integer>();
        var path = new ArrayDeque<Integer>();
        int next = 1;
        int components = 0;
        for (int root = 0; root < size; root++) {
            if (index[root] != 0) {
                continue;
            }
            path.push(root);
            while (!path.isEmpty()) {
                int node = path.peek();
                if (index[node] == 0) {
                    index[node] = next;
                    low[node] = next++;
                    open.push(node);
                }
                int child = -1;
                List<Dependency> edges = outgoing.get(node);
                while (edge[node] < edges.size() && child < 0) {
                    Dependency dependency = edges.get(edge[node]++);
                    if (kinds.contains(dependency.kind())) {
                        if (index[dependency.to()] == 0) {
                            child = dependency.to();
                        } else if (component[dependency.to()] < 0) {
                            low[node] = Math.min(low[node], index[dependency.to()]);
                        }
                    }
                }
                if (child >= 0) {
                    path.push(child);
                    continue;
                }
                path.pop();
                if (!path.isEmpty()) {
                    low[path.peek()] = Math.min(low[path.peek()], low[node]);
                }
                if (low[node] == index[node]) {
                    int member;
                    do {
                        member = open.pop();
                        component[member] = components;
                    } while (member != node);
                    components++;
                }
            }
        }
        return component;
    }

    /** The shortest path over dependencies of these kinds within a component; empty if there is none. */
    public List<Dependency> shortestWay(int from, int to, Set<Kind> kinds, int[] components) {
        var reachedBy = new HashMap<Integer, Dependency>();
        var frontier = new ArrayDeque<Integer>();
        frontier.add(from);
        while (!frontier.isEmpty()) {
            int node = frontier.remove();
            visits++;
            for (Dependency edge : outgoing.get(node)) {
                int next = edge.to();
                if (kinds.contains(edge.kind())
                        && components[next] == components[from]
                        && next != from
                        && reachedBy.putIfAbsent(next, edge) == null) {
                    if (next == to) {
                        return way(reachedBy, from, to);
                    }
                    frontier.add(next);
                }
            }
        }
        return List.of();
    }

    private static List<Dependency> way(Map<Integer, Dependency> reachedBy, int from, int to) {
        var way = new ArrayDeque<Dependency>();
        for (int at = to; at != from; at = way.getFirst().from()) {
            way.addFirst(Objects.requireNonNull(reachedBy.get(at)));
        }
        return List.copyOf(way);
    }
}
