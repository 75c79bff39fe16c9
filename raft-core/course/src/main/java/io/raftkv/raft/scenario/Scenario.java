package io.raftkv.raft.scenario;

/** A lesson that runs: a situation of Raft, played on real servers. It fails if one of its claims is not true. */
public interface Scenario {

    /** The texts printed before and after the scenario. */
    Lesson lesson();

    /**
     * Plays the scenario.
     *
     * @throws ScenarioFailed if a claim of the lesson is not true
     */
    void play(Stage stage);
}
