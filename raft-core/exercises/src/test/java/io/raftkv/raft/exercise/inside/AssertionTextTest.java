package io.raftkv.raft.exercise.inside;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.exercise.course.Template;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class AssertionTextTest {

    private static final String TEST = "PaperElectionTest";
    private static final String DEADLINE = "server.raft().nextDeadline()";

    @Test
    void timeIsShownInSecondsWithTheValueThatWasChecked() {
        assertThat(textOf("expected: 1141445295L but was: 2000000000L"))
                .startsWith(DEADLINE + " is 2.000 s, but should be 1.141 s (PaperElectionTest.java:");
    }

    @Test
    void nestedAssertionIsShownInBothOfItsForms() {
        assertThat(textOf("[List check] The following assertion failed: 1) expected: a but was: b"))
                .isEqualTo(textOf("[List check] (1 failure) -- failure 1 -- expected: a but was: b at T.m(T.java:51)"))
                .startsWith("a part of " + DEADLINE + " is b, but should be a (");
    }

    @Test
    void wordsOfTheTestItselfStayAsTheyAre() {
        assertThat(textOf("server 1 was not elected")).isEqualTo("server 1 was not elected");
    }

    /** As if the first assertion about a deadline had failed with this message. */
    private static String textOf(String message) {
        int line = (int) Template.tests()
                        .get(TEST)
                        .lines()
                        .takeWhile(text -> !text.contains("assertThat(" + DEADLINE))
                        .count()
                + 1;
        var failure = new AssertionError();
        failure.setStackTrace(new StackTraceElement[] {new StackTraceElement(TEST, "test", TEST + ".java", line)});
        return AssertionText.of(TEST, failure, message);
    }
}
