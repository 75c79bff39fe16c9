package io.raftkv.raft.exercise.judge;

import java.util.List;

/** What the judge says about a core. */
public sealed interface Verdict {

    /** How a core is wrong. */
    enum Kind {
        /** The core can lose, invent or repeat data, or breaks a rule that prevents that. */
        UNSAFE("unsafe"),
        /** The core stops, or fails to do something that a cluster needs. It may be unsafe as well, but no trial has shown it. */
        NO_PROGRESS("makes no progress");

        private final String text;

        Kind(String text) {
            this.text = text;
        }

        /** The words for a student. */
        public String text() {
            return text;
        }
    }

    /**
     * No trial has found a bug.
     *
     * @param costs one sentence for each way in which the core is slower than the project's
     */
    record Passed(List<String> costs) implements Verdict {}

    /** The core does not compile, or does what a core must not do. Each error begins with a file and a line. */
    record NotRunnable(List<String> errors) implements Verdict {}

    /** A trial needs a method that the student has not written yet. */
    record Unwritten(String type, String method, int line) implements Verdict {}

    /**
     * It has broken a promise.
     *
     * @param where the test, scenario or run
     * @param promise what should have been true
     * @param what what happened instead
     * @param analysis finds out why, which takes some seconds more
     */
    record Failed(Kind kind, String where, String promise, String what, FailureAnalysis analysis) implements Verdict {}
}
