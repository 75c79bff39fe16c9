package io.raftkv.jepsen.checker.txn;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntConsumer;

/**
 * An order of the nodes of a graph in which all edges lead forward, while edges come and go. A new edge moves only its
 * origin and what must precede that, so its cost depends on how far it leads back and not on the size of the graph.
 *
 * @param <L> what the edges are labelled with
 */
final class TopologicalOrder<L> {

    record Edge<L>(int from, int to, L label) {}

    private final List<List<Edge<L>>> incoming = new ArrayList<>();

    /** For each node, how many of its incoming edges are permanent. These come first. */
    private final int[] permanent;

    private final int[] nodes;
    private final int[] positions;
    private final IntConsumer onMove;
    private long steps;

    /**
     * Creates the order.
     *
     * @param edges the permanent ones, without a cycle
     * @param preferred all nodes; one comes earlier than here only if an edge demands it
     * @param onMove is told each node that later changes its place among the others
     */
    TopologicalOrder(List<Edge<L>> edges, int[] preferred, IntConsumer onMove) {
        this.onMove = onMove;
        nodes = new int[preferred.length];
        positions = new int[preferred.length];
        permanent = new int[preferred.length];
        for (int i = 0; i < preferred.length; i++) {
            incoming.add(new ArrayList<>());
        }
        edges.forEach(edge -> incoming.get(edge.to()).add(edge));
        Arrays.fill(positions, -1);
        var path = new ArrayDeque<Integer>();
        int placed = 0;
        for (int root : preferred) {
            path.push(root);
            while (!path.isEmpty()) {
                int node = path.peek();
                if (positions[node] >= 0) {
                    path.pop();
                } else if (permanent[node] < incoming.get(node).size()) {
                    path.push(incoming.get(node).get(permanent[node]++).from());
                } else {
                    place(node, placed++);
                }
            }
        }
    }

    int position(int node) {
        return positions[node];
    }

    /** A measure of the work that all new edges have caused. */
    long steps() {
        return steps;
    }

    /**
     * Adds an edge, unless it closes a cycle.
     *
     * @return that cycle, with as few removable edges as possible; empty if the edge was added
     */
    List<Edge<L>> add(Edge<L> edge) {
        int first = positions[edge.to()];
        int last = positions[edge.from()];
        if (first < last) {
            Map<Integer, Edge<L>> ancestors = ancestors(edge);
            if (ancestors.containsKey(edge.to())) {
                var cycle = new ArrayList<>(List.of(edge));
                while (cycle.getLast().to() != edge.from()) {
                    cycle.add(
                            Objects.requireNonNull(ancestors.get(cycle.getLast().to())));
                }
                return List.copyOf(cycle);
            }
            moveTo(
                    first,
                    ancestors.keySet().stream()
                            .mapToInt(this::position)
                            .sorted()
                            .toArray());
            steps += (last - first) / 16;
        }
        incoming.get(edge.to()).add(edge);
        return List.of();
    }

    /** Removes the edge to a node that was added last. The order stays as it is. */
    void removeLastTo(int node) {
        incoming.get(node).removeLast();
    }

    /** The origin of an edge that leads back, and its ancestors as far as the edge leads, each with its next edge. */
    private Map<Integer, Edge<L>> ancestors(Edge<L> backward) {
        var ancestors = new HashMap<Integer, Edge<L>>();
        var certain = new ArrayDeque<>(List.of(backward));
        var removable = new ArrayDeque<Edge<L>>();
        while (!(certain.isEmpty() && removable.isEmpty()) && !ancestors.containsKey(backward.to())) {
            Edge<L> edge = certain.isEmpty() ? removable.remove() : certain.remove();
            if (ancestors.putIfAbsent(edge.from(), edge) == null) {
                List<Edge<L>> edges = incoming.get(edge.from());
                steps += 1 + edges.size();
                for (int i = 0; i < edges.size(); i++) {
                    if (positions[edges.get(i).from()] >= positions[backward.to()]) {
                        (i < permanent[edge.from()] ? certain : removable).add(edges.get(i));
                    }
                }
            }
        }
        return ancestors;
    }

    /** Moves the nodes at some later positions, which are sorted, in front of the node at the first. */
    private void moveTo(int first, int[] later) {
        int[] moved = Arrays.stream(later).map(position -> nodes[position]).toArray();
        int left = later.length;
        for (int position = later[left - 1]; position >= first; position--) {
            if (left > 0 && later[left - 1] == position) {
                left--;
            } else {
                place(nodes[position], position + later.length - left);
            }
        }
        for (int i = 0; i < moved.length; i++) {
            place(moved[i], first + i);
            onMove.accept(moved[i]);
        }
    }

    private void place(int node, int position) {
        nodes[position] = node;
        positions[node] = position;
    }
}
