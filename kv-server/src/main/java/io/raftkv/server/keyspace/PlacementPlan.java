package io.raftkv.server.keyspace;

import io.raftkv.server.proto.CatalogChange;
import java.util.List;

/**
 * What the {@link Planner} wants to do next.
 *
 * @param steps changes of the catalog, in the order in which they must be made
 * @param notes the steps in words, with their reasons, and what cannot be done yet
 */
record PlacementPlan(List<CatalogChange> steps, List<Note> notes) {

    /**
     * A sentence for an operator.
     *
     * @param group the keyspace that it is about
     * @param isStep whether it describes a step, and not an obstacle
     */
    record Note(long group, String keyspace, boolean isStep, String text) {
        @Override
        public String toString() {
            return keyspace + ": " + text;
        }
    }

    List<Note> about(long group) {
        return notes.stream().filter(note -> note.group() == group).toList();
    }
}
