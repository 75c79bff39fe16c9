package io.raftkv.raft.exercise.judge;

import io.raftkv.raft.exercise.course.Core;
import java.util.List;
import java.util.Optional;

/**
 * Why a core has failed a trial.
 *
 * @param story the steps up to the wrong one, or up to the failure if none is known; one sentence for each
 * @param wrongStep the last step of the story, if it is known to be wrong
 * @param cause the student's method that is wrong, if it is known
 * @param rule the rule that was broken, with its source; empty if the judge cannot tell
 * @param printed the end of what the student's code has printed
 * @param page the explorer's page that plays the trial beside the student's code; empty if there is no step to show
 */
public record Explanation(
        List<String> story,
        Optional<WrongStep> wrongStep,
        Optional<Core.Method> cause,
        String rule,
        String printed,
        Optional<String> page) {

    /** For a failure that cannot be repeated, or not within the limits. */
    static final Explanation NONE =
            new Explanation(List.of(), Optional.empty(), Optional.empty(), "", "", Optional.empty());

    /**
     * The first step in which a core does something else than a correct one.
     *
     * @param position its position among all steps of the trial
     * @param server the server that took it
     * @param difference what the server did and a correct one would not, or the other way round, in sentences
     * @param code the methods to show beside it
     */
    public record WrongStep(int position, long server, List<String> difference, List<Examiner.Excerpt> code) {}
}
