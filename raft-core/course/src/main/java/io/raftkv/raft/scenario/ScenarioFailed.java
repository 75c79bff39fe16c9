package io.raftkv.raft.scenario;

/** Thrown if a claim of a scenario is not true. */
public final class ScenarioFailed extends AssertionError {
    private static final long serialVersionUID = 1;

    ScenarioFailed(String message) {
        super(message);
    }
}
