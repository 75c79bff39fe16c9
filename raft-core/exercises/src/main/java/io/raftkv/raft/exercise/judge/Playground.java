package io.raftkv.raft.exercise.judge;

import java.util.Map;

/**
 * Answers the explorer's page with one core, as the core in the page would. Like an {@link Examiner}, it has a class loader
 * of its own. Used by one thread.
 */
public interface Playground {

    /**
     * A run as the page names it.
     *
     * @param size the number of servers
     * @param elections the name of a value of {@code RaftConfig.Elections}
     * @param actions the actions so far, separated by dots
     */
    record Run(int size, String elections, String actions) {}

    /** What there is to see after one more action, or before any if that is empty; as JSON. */
    String act(Run run, String action);

    /** The actions of a short run that breaks the same guarantee. */
    String shorten(Run run);

    /** The run as the text of a script. */
    String script(Run run);

    /** The run of a script, as JSON. */
    String play(String script);

    /** All rules, as JSON. */
    String rules();

    /** The recordings of the lessons that the page cannot play itself, by their names. */
    Map<String, String> recordedLessons();
}
