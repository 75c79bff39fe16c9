package io.raftkv.jepsen.system.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.system.internal.Availability.Period;
import io.raftkv.raft.sim.Link;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AvailabilityTest {

    private static final long SECOND = 1_000_000_000;

    /** The claim is 5 s, and n1 is absent from 10 s on. A client of a server writes each second, in vain from 11 s on. */
    private static Verdict check(long absentUntil, long failsUntil, String server, Period... more) {
        var events = new ArrayList<Event>();
        for (long second = 0; second < 40; second++) {
            EventType outcome = second > 10 && second < failsUntil ? EventType.FAIL : EventType.OK;
            for (EventType type : List.of(EventType.INVOKE, outcome)) {
                events.add(new Event(second * SECOND, 0, type, "write", "k", second, null, server));
            }
        }
        return new Availability(Duration.ofSeconds(5), List.of("n1"))
                .check(
                        new History(events),
                        Stream.concat(
                                        Stream.of(more),
                                        Stream.of(new Period(
                                                10 * SECOND, absentUntil * SECOND, List.of("n1"), List.of("n1"))))
                                .toList());
    }

    @Test
    void aFailoverWithinTheClaimIsGoodAndItsTimeIsReported() {
        assertThat(check(20, 13, "n2"))
                .isEqualTo(new Verdict.Valid("the claim is 5.0 s; the longest waits for a write: 3.0 s without n1"));
    }

    @Test
    void aClaimThatWasNotMeasuredHasNotPassed() {
        var verdict = new Availability(Duration.ofSeconds(5), List.of()).check(new History(List.of()), List.of());

        assertThat(verdict).isInstanceOf(Verdict.Unknown.class);
        assertThat(verdict.explanation()).contains("none was measured");
    }

    @Test
    void aLateOrMissingFailoverIsAViolation() {
        assertThat(check(20, 17, "n2")).isInstanceOf(Verdict.Invalid.class);
        assertThat(check(20, 30, "n2").explanation()).startsWith("no write succeeded for 10.0 s without n1");
    }

    @Test
    void anOutageThatEndsBeforeTheClaimDoesProvesNothing() {
        assertThat(check(14, 30, "n2")).isInstanceOf(Verdict.Unknown.class);
    }

    @Test
    void anOutageThatWasSurvivedDoesNotHideAnotherOfTheSameServer() {
        assertThat(check(14, 30, "n2", new Period(0, 4 * SECOND, List.of("n1"), List.of("n1"))))
                .isInstanceOf(Verdict.Unknown.class);
    }

    @Test
    void serversThatNobodyAskedAreNotAccused() {
        assertThat(check(20, 30, "n1")).isInstanceOf(Verdict.Unknown.class);
    }

    @Test
    void writesAtAServerThatIsCutOffDoNotCount() {
        assertThat(check(20, 0, "n1")).isInstanceOf(Verdict.Unknown.class);
    }

    @ParameterizedTest
    @CsvSource({"the value is 7, true", "no leader, false"})
    void failedComparisonIsACorrectAnswer(String errorDuringTheFault, boolean isGood) {
        var events = new ArrayList<Event>();
        for (long second = 0; second < 30; second++) {
            if (second == 10) {
                events.add(new Event(second * SECOND, Event.NEMESIS, EventType.INFO, "kill", null, null, null));
            }
            String error = second == 0 ? null : second < 10 ? "the value is 1" : errorDuringTheFault;
            events.add(new Event(second * SECOND, 0, EventType.INVOKE, "cas", "k", List.of(0, 1), null, "n2"));
            events.add(new Event(
                    second * SECOND,
                    0,
                    error == null ? EventType.OK : EventType.FAIL,
                    "cas",
                    "k",
                    List.of(0, 1),
                    error,
                    "n2"));
        }
        var period = new Period(10 * SECOND, 25 * SECOND, List.of("n1"), List.of());

        assertThat(new Availability(Duration.ofSeconds(5), List.of("n1")).check(new History(events), List.of(period)))
                .isInstanceOf(isGood ? Verdict.Valid.class : Verdict.Invalid.class);
    }

    @Test
    void serversAreConnectedOnlyIfAllTheirLinksWorkInBothDirections() {
        assertThat(MajorityMonitor.largestClique(List.of(1L, 2L, 3L), Set.of(new Link(1, 2), new Link(3, 1))))
                .containsExactly(2L, 3L);
    }

    @Test
    void abortedTransactionsAloneDoNotShowAvailability() {
        var events = new ArrayList<Event>();
        var append = List.of(List.of("append", "k", 1));
        for (long second = 0; second < 30; second++) {
            events.add(new Event(second * SECOND, 0, EventType.INVOKE, "txn", null, append, null, "n2"));
            events.add(new Event(
                    second * SECOND,
                    0,
                    second == 0 ? EventType.OK : EventType.FAIL,
                    "txn",
                    null,
                    append,
                    second == 0 ? null : "aborted",
                    "n2"));
        }
        var period = new Period(10 * SECOND, 25 * SECOND, List.of("n1"), List.of());

        assertThat(new Availability(Duration.ofSeconds(5), List.of("n1")).check(new History(events), List.of(period)))
                .isInstanceOfSatisfying(
                        Verdict.Unknown.class,
                        doubt -> assertThat(doubt.explanation()).contains("aborted"));
    }
}
