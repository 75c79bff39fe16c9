package io.raftkv.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.model.UnsuitableEventException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SessionCheckerTest {
    private final Recorder recorder = new Recorder();

    @Test
    void incrementThatWasRepeatedCountsOnce() throws UnsuitableEventException {
        incrementTwiceOfWhichTheFirstIsRepeated();
        recorder.done(2, "read", null, Map.of("0", 2L));

        assertThat(check()).isInstanceOf(Verdict.Valid.class);
    }

    @Test
    void incrementThatWasExecutedTwiceIsFound() throws UnsuitableEventException {
        incrementTwiceOfWhichTheFirstIsRepeated();
        recorder.done(2, "read", null, Map.of("0", 3L));

        assertViolation("executed twice");
    }

    @Test
    void acknowledgedIncrementThatIsMissingIsFound() throws UnsuitableEventException {
        incrementTwiceOfWhichTheFirstIsRepeated();
        recorder.done(2, "read", null, Map.of("0", 1L));

        assertViolation("lost increment");
    }

    @Test
    void failedIncrementThatTookEffectIsFound() throws UnsuitableEventException {
        recorder.event(0, EventType.INVOKE, "increment", "0", 1L).event(0, EventType.FAIL, "increment", "0", 1L);
        recorder.done(2, "read", null, Map.of("0", 1L));

        assertViolation("executed twice");
    }

    @Test
    void countersWithoutAReadProveNothing() throws UnsuitableEventException {
        incrementTwiceOfWhichTheFirstIsRepeated();

        assertThat(check()).isInstanceOf(Verdict.Unknown.class);
    }

    private void incrementTwiceOfWhichTheFirstIsRepeated() {
        recorder.event(0, EventType.INVOKE, "increment", "0", 1L)
                .event(1, EventType.INVOKE, "increment", "0", 1L)
                .event(1, EventType.OK, "increment", "0", 1L)
                .event(1, EventType.INVOKE, "increment", "0", 2L)
                .event(1, EventType.OK, "increment", "0", 2L);
    }

    private Verdict check() throws UnsuitableEventException {
        return new SessionChecker().check(recorder.history());
    }

    private void assertViolation(String kind) throws UnsuitableEventException {
        assertThat(check())
                .isInstanceOfSatisfying(
                        Verdict.Invalid.class,
                        violation -> assertThat(violation.kinds()).containsExactly(kind));
    }
}
