package io.raftkv.raft.mistake;

import java.util.List;

/**
 * A bug that can be injected into the sources.
 *
 * @param id short name, for files and links
 * @param title what the servers do wrong, with the name of the known bug if there is one
 * @param changes the changes that inject the bug
 * @param example a run of {@code io.raftkv.raft.world} in which the bug breaks a guarantee: the number of servers and the
 *     texts of the actions, separated by dots. Empty if there is none
 */
public record Mistake(String id, String title, List<Replacement> changes, String example) {

    static Mistake of(String id, String title, Replacement... changes) {
        return new Mistake(id, title, List.of(changes), "");
    }

    /** The same with an example. */
    Mistake shownBy(String run) {
        return new Mistake(id, title, changes, run);
    }
}
