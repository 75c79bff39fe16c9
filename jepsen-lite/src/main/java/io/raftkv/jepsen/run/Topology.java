package io.raftkv.jepsen.run;

import java.util.List;
import java.util.stream.IntStream;

/** The neighbours that the workload {@code broadcast} suggests to each node. All of them can reach each other anyway. */
public enum Topology {
    /** A square. */
    GRID,
    /** A row. */
    LINE,
    /** Every node is a neighbour of every other. */
    TOTAL,
    /** The same as {@link #TREE2}. */
    TREE,
    /** A tree in which a node has two children. */
    TREE2,
    /** A tree in which a node has three children. */
    TREE3,
    /** A tree in which a node has four children. */
    TREE4;

    /** The neighbours of a node; all are numbered from 0. */
    public List<Integer> neighbours(int node, int nodes) {
        return IntStream.range(0, nodes)
                .filter(other -> other != node && areNeighbours(Math.min(node, other), Math.max(node, other), nodes))
                .boxed()
                .toList();
    }

    private boolean areNeighbours(int lower, int higher, int nodes) {
        int side = (int) Math.ceil(Math.sqrt(nodes));
        return switch (this) {
            case GRID -> higher == lower + side || (higher == lower + 1 && higher % side != 0);
            case LINE -> higher == lower + 1;
            case TOTAL -> true;
            case TREE, TREE2 -> (higher - 1) / 2 == lower;
            case TREE3 -> (higher - 1) / 3 == lower;
            case TREE4 -> (higher - 1) / 4 == lower;
        };
    }
}
