package io.raftkv.jepsen.run;

import io.raftkv.jepsen.checker.Conclusion;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.nemesis.Schedule;
import java.util.List;

/**
 * The result of a test.
 *
 * @param spec what was tested
 * @param schedule the planned faults
 * @param history the events of clients and faults
 * @param findings the verdict of each check; at least one
 */
public record TestResult(TestSpec spec, Schedule schedule, History history, List<Finding> findings) {

    /**
     * The result of one check.
     *
     * @param check its name
     * @param verdict its verdict
     */
    public record Finding(String check, Verdict verdict) {

        /** The check that the simulation makes after every event. A violation ends the run at once. */
        public static final String GUARANTEES_OF_RAFT = "guarantees of Raft";

        /** The check that no server throws an exception or stops by itself. That, too, ends a simulated run at once. */
        public static final String SERVERS = "servers";

        /** Whether both are violations of the same check and have a kind in common. */
        public boolean failsLike(Finding other) {
            return check.equals(other.check)
                    && verdict instanceof Verdict.Invalid mine
                    && other.verdict instanceof Verdict.Invalid others
                    && mine.isLike(others);
        }
    }

    /** Copies the list. */
    public TestResult {
        findings = List.copyOf(findings);
    }

    /** Whether a promise was broken. */
    public boolean isViolated() {
        return conclusion() == Conclusion.VIOLATION;
    }

    /** Whether all checks are good. */
    public boolean isGood() {
        return conclusion() == Conclusion.GOOD;
    }

    /** The conclusion of all checks together. */
    public Conclusion conclusion() {
        return Conclusion.ofAll(
                findings.stream().map(finding -> finding.verdict().conclusion()).toList());
    }

    /**
     * The number of client operations with this outcome. Operations that never ended count as {@link EventType#INFO}.
     */
    public long count(EventType outcome) {
        return history.operations().stream()
                .filter(operation -> operation.outcome() == outcome)
                .count();
    }
}
