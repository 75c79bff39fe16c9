package io.raftkv.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.model.UnsuitableEventException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Histories of lease 7, which has two keys and a TTL of 6 s. With the fastest clock allowed it ends after 5 s. */
class LeaseCheckerTest {
    private static final Map<String, Long> THERE = Map.of("7", 2L);
    private static final Map<String, Long> GONE = Map.of();

    private final List<Event> events = new ArrayList<>();

    @Test
    void leaseEndsAfterItsTimeButNotBefore() throws UnsuitableEventException {
        grantAt(0);
        readAt(4.8, THERE);
        readAt(5.1, GONE);
        assertThat(check())
                .isEqualTo(new Verdict.Valid(
                        "1 leases lasted as long as they were renewed and ended with all their keys, as 2 reads show"));

        events.clear();
        grantAt(0);
        readAt(4.8, GONE);
        assertViolation("early");
    }

    @Test
    void renewalResetsALeaseToItsFullTime() throws UnsuitableEventException {
        grantAt(0);
        doneAt(4, "keep-alive", null, 6L);
        readAt(8.8, GONE);

        assertViolation("early");
    }

    @Test
    void renewalThatFindsNoLeaseShowsItsEnd() throws UnsuitableEventException {
        grantAt(0);
        doneAt(4, "keep-alive", null, 0L);

        assertViolation("early");
    }

    @Test
    void leaseThatWasRenewedAfterItsKeysWereGoneIsFound() throws UnsuitableEventException {
        grantAt(0);
        readAt(7, GONE);
        doneAt(8, "keep-alive", null, 6L);

        assertViolation("early");
    }

    @Test
    void clockFaultMayShortenALease() throws UnsuitableEventException {
        grantAt(0);
        nemesisAt(1, "clock-jump");
        readAt(3.6, GONE);
        assertThat(check()).isInstanceOf(Verdict.Valid.class);

        events.clear();
        grantAt(0);
        nemesisAt(1, "clock-jump");
        readAt(3.4, GONE);
        assertViolation("early");
    }

    @Test
    void clockFaultExcusesTooLittleTimeOnlyUntilAllClocksAreHealed() throws UnsuitableEventException {
        for (String lastFault : List.of("clock-freeze S1", "heal-clock all")) {
            events.clear();
            events.add(new Event(
                    0, Event.NEMESIS, EventType.INFO, "clock-freeze", null, Map.of("fault", lastFault), null));
            grantAt(10);
            doneAt(10.1, "time-to-live", null, 0L);
            readAt(11, THERE);

            assertThat(check() instanceof Verdict.Invalid).as(lastFault).isEqualTo(lastFault.startsWith("heal"));
        }
    }

    @Test
    void revokedLeaseEndsAtOnceWithAllItsKeys() throws UnsuitableEventException {
        grantAt(0);
        doneAt(1, "revoke", null, null);
        readAt(2, GONE);
        assertThat(check()).isInstanceOf(Verdict.Valid.class);

        readAt(3, THERE);
        assertViolation("left behind");
    }

    @Test
    void keysOfALeaseAreDeletedInOneRevision() throws UnsuitableEventException {
        grantAt(0);
        doneAt(7, "read", null, Map.of("now", GONE, "before", Map.of("7", 1L)));

        assertViolation("left behind");
    }

    @Test
    void leaseThatNeverEndsIsFoundOnceEverythingIsHealed() throws UnsuitableEventException {
        grantAt(0);
        readAt(20, THERE);
        nemesisAt(21, "heal");
        readAt(36, THERE);
        assertThat(check()).isInstanceOf(Verdict.Valid.class);

        readAt(38, THERE);
        assertViolation("never ends");
    }

    @Test
    void historyWithoutALeaseProvesNothing() throws UnsuitableEventException {
        readAt(1, GONE);

        assertThat(check()).isInstanceOf(Verdict.Unknown.class);
    }

    private void grantAt(double seconds) {
        doneAt(seconds, "grant", 6L, 6L);
    }

    private void readAt(double seconds, Map<String, Long> now) {
        doneAt(seconds, "read", null, Map.of("now", now));
    }

    private void doneAt(double seconds, String function, @Nullable Object asked, @Nullable Object answer) {
        String key = function.equals("read") ? null : "7";
        long time = (long) (seconds * 1e9);
        events.add(new Event(time, 1, EventType.INVOKE, function, key, asked, null));
        events.add(new Event(time + 1_000_000, 1, EventType.OK, function, key, answer, null));
    }

    private void nemesisAt(double seconds, String function) {
        events.add(new Event((long) (seconds * 1e9), Event.NEMESIS, EventType.INFO, function, null, null, null));
    }

    private Verdict check() throws UnsuitableEventException {
        return new LeaseChecker(2).check(new History(events));
    }

    private void assertViolation(String kind) throws UnsuitableEventException {
        assertThat(check())
                .isInstanceOfSatisfying(
                        Verdict.Invalid.class,
                        violation -> assertThat(violation.kinds()).containsExactly(kind));
    }
}
