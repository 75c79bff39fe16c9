package io.raftkv.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.model.UnsuitableEventException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each history begins with three writes: revision 2 puts a, 3 puts b, and 4 puts a again. */
class WatchCheckerTest {
    private static final List<Object> PUT_2 = List.of("put", 2L, "a", 1L);
    private static final List<Object> PUT_3 = List.of("put", 3L, "b", 2L);
    private static final List<Object> PUT_4 = List.of("put", 4L, "a", 3L);

    private final Recorder recorder = new Recorder();

    @BeforeEach
    void writeThreeTimes() {
        recorder.done(0, "write", Map.of("a", 1L), 2L)
                .done(0, "write", Map.of("b", 2L), 3L)
                .done(0, "write", Map.of("a", 3L), 4L);
    }

    @Test
    void watchesThatContinueWhereTheLastOneEndedSeeEveryEventOnce() throws UnsuitableEventException {
        recorder.done(1, "watch", 2L, List.of(PUT_2, progress(2)))
                .done(1, "watch", 3L, List.of(PUT_3, PUT_4, progress(4)))
                .done(2, "watch", 2L, List.of(PUT_2, PUT_3, PUT_4));

        assertThat(check())
                .isEqualTo(new Verdict.Valid(
                        "3 watches showed 3 revisions, each once, in order and with the same events"));
    }

    @Test
    void missingRevisionIsFound() throws UnsuitableEventException {
        recorder.done(1, "watch", 2L, List.of(PUT_2, PUT_4));

        assertViolation("lost");
    }

    @Test
    void missingFirstRevisionsAreFound() throws UnsuitableEventException {
        recorder.done(1, "watch", 2L, List.of(PUT_3));

        assertViolation("lost");
    }

    @Test
    void eventFromBeforeTheStartOfAWatchIsFound() throws UnsuitableEventException {
        recorder.done(1, "watch", 3L, List.of(PUT_2, PUT_3));

        assertViolation("twice");
    }

    @Test
    void eventsInTheWrongOrderAreFound() throws UnsuitableEventException {
        recorder.done(1, "watch", 2L, List.of(PUT_2, PUT_3, PUT_2));

        assertViolation("twice");
    }

    @Test
    void progressAheadOfAnEventIsFound() throws UnsuitableEventException {
        recorder.done(1, "watch", 2L, List.of(PUT_2, progress(3), PUT_3));

        assertViolation("progress ahead");
    }

    @Test
    void progressThatGoesBackIsFound() throws UnsuitableEventException {
        recorder.done(1, "watch", 2L, List.of(PUT_2, PUT_3, progress(2)));

        assertViolation("progress back");
    }

    @Test
    void watchersThatSeeDifferentEventsOfARevisionAreFound() throws UnsuitableEventException {
        recorder.done(1, "watch", 3L, List.of(PUT_3)).done(2, "watch", 3L, List.of(PUT_3, List.of("delete", 3L, "a")));

        assertViolation("different");
    }

    @Test
    void watchMayEndWhenItsNextEventsAreCompactedButNotBefore() throws UnsuitableEventException {
        recorder.done(1, "watch", 2L, List.of(PUT_2, List.of("compacted", 4L))).done(1, "watch", 4L, List.of(PUT_4));
        assertThat(check()).isInstanceOf(Verdict.Valid.class);

        recorder.done(1, "watch", 4L, List.of(List.of("compacted", 4L)));
        assertViolation("cancelled");
    }

    @Test
    void acknowledgedWriteWithoutItsEventIsFound() throws UnsuitableEventException {
        recorder.done(1, "watch", 3L, List.of(List.of("delete", 3L, "b")));

        assertViolation("lost");
    }

    @Test
    void unknownWriteMayBeShownButAFailedOneMayNot() throws UnsuitableEventException {
        recorder.invoke(0, "write", Map.of("b", 4L))
                .event(0, EventType.INFO, "write", null)
                .done(1, "watch", 5L, List.of(List.of("put", 5L, "b", 4L)));
        assertThat(check()).isInstanceOf(Verdict.Valid.class);

        recorder.invoke(0, "write", Map.of("b", 5L))
                .event(0, EventType.FAIL, "write", null)
                .done(1, "watch", 6L, List.of(List.of("put", 6L, "b", 5L)));
        assertViolation("never written");
    }

    @Test
    void watchesWithoutAnEventProveNothing() throws UnsuitableEventException {
        recorder.done(1, "watch", 5L, List.of());

        assertThat(check()).isInstanceOf(Verdict.Unknown.class);
    }

    private static List<Object> progress(long revision) {
        return List.of("progress", revision);
    }

    private Verdict check() throws UnsuitableEventException {
        return new WatchChecker().check(recorder.history());
    }

    private void assertViolation(String kind) throws UnsuitableEventException {
        assertThat(check())
                .isInstanceOfSatisfying(
                        Verdict.Invalid.class,
                        violation -> assertThat(violation.kinds()).containsExactly(kind));
    }
}
