package io.raftkv.raft.exercise.judge;

/** Something that a core is put through. The same core always does the same in it. */
public sealed interface Trial {

    /**
     * One of the rules' tests.
     *
     * @param type simple name of its class
     * @param method its name, which states the rule
     * @param source where the rule stands; may be empty
     */
    record Test(String type, String method, String source) implements Trial {}

    /** The scenario with this name. */
    record Scenario(String name) implements Trial {}

    /**
     * A run of {@code io.raftkv.raft.world}. It ends well at the first action that is impossible with this core.
     *
     * @param text the number of servers and the actions, separated by dots
     * @param hasPreVote whether the servers use pre-vote
     */
    record Run(String text, boolean hasPreVote) implements Trial {}
}
