package io.raftkv.raft.exercise.judge;

/** Something that a core is put through. The same core always does the same in it. */
public sealed interface Trial {

    /** Its name for a student, such as "the scenario split-vote". */
    default String title() {
        return switch (this) {
            case Test test ->
                "the test " + test.type() + "." + test.method() + (test.seed() == 0 ? "" : "(" + test.seed() + ")");
            case Scenario scenario -> "the scenario " + scenario.name();
            case Run run -> "a run of " + run.size() + " servers";
            case ClientRun withClients -> withClients.run().title() + " and their clients";
        };
    }

    /**
     * One of the rules' tests.
     *
     * @param type simple name of its class
     * @param method its name, which states the rule
     * @param source where the rule stands; may be empty
     * @param seed its argument; 0 if it has none
     */
    record Test(String type, String method, String source, int seed) implements Trial {}

    /** The scenario with this name. */
    record Scenario(String name) implements Trial {}

    /**
     * A run of {@code io.raftkv.raft.world}. It ends well at the first action that is impossible with this core.
     *
     * @param text the number of servers and the actions, separated by dots
     * @param hasPreVote whether the servers use pre-vote
     */
    record Run(String text, boolean hasPreVote) implements Trial {

        /** The number of servers. */
        public int size() {
            return Integer.parseInt(text.substring(0, text.indexOf('.')));
        }
    }

    /** A run that goes on after a guarantee of Figure 3 is broken, and fails only when a client notices. */
    record ClientRun(Run run) implements Trial {}
}
