package io.raftkv.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;

/** Checks that the core names the rules that it applies. */
final class AppliedRules {

    /** A core from the exercises need not name its rules; it is judged only by what it does. */
    private static final boolean IS_EXERCISE = AppliedRules.class.getResource("exercise.txt") != null;

    private AppliedRules() {}

    static void assertApplied(List<Rule> applied, Rule... expected) {
        if (!IS_EXERCISE) {
            assertThat(applied).contains(expected);
        }
    }

    static void assertNotApplied(List<Rule> applied, Rule unexpected) {
        if (!IS_EXERCISE) {
            assertThat(applied).doesNotContain(unexpected);
        }
    }
}
