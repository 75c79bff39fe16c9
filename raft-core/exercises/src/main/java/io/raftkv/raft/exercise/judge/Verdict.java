package io.raftkv.raft.exercise.judge;

import java.util.List;
import java.util.Optional;

/** What the judge says about a core. */
public sealed interface Verdict {

    /** It has passed everything. */
    record Passed() implements Verdict {}

    /** It does not compile, or does what a core must not do. Each error begins with a file and a line. */
    record NotRunnable(List<String> errors) implements Verdict {}

    /** A trial needs a method that the student has not written yet. */
    record Unwritten(String type, String method, int line) implements Verdict {}

    /**
     * It has broken a promise.
     *
     * @param where the test, scenario or run
     * @param promise what should have been true
     * @param what what happened instead
     * @param story the steps up to the wrong one, or up to the failure if none is known; one sentence for each
     * @param wrongStep the last step of the story, if it is known to be wrong
     * @param printed the end of what the student's code has printed
     * @param page the explorer's page that plays the run beside the student's code; empty if no server took a step
     */
    record Failed(
            String where,
            String promise,
            String what,
            List<String> story,
            Optional<WrongStep> wrongStep,
            String printed,
            Optional<String> page)
            implements Verdict {}

    /**
     * The first step in which a core does something else than the project's.
     *
     * @param position its position among all steps of the trial
     * @param server the server that took it
     * @param difference what the server did and a correct one would not, or the other way round, in sentences
     * @param rule the rule for this step, with its source
     * @param hasCause whether the first of {@code code} is known to be the cause
     * @param code the methods to show beside it
     */
    record WrongStep(
            int position,
            long server,
            List<String> difference,
            String rule,
            boolean hasCause,
            List<Examiner.Excerpt> code) {}
}
