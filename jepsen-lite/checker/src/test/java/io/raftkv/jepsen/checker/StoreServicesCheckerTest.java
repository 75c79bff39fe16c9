package io.raftkv.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.model.UnsuitableEventException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What {@link StoreChecker} says about watches, sessions, leases and alarms. */
class StoreServicesCheckerTest {
    private static final Map<String, Object> PUT_X = Map.of("key", "a", "value", "x");
    private static final Map<String, Object> X =
            Map.of("key", "a", "value", "x", "createRevision", 2L, "modRevision", 2L, "version", 1L);
    private static final Map<String, Object> DELETION =
            Map.of("type", "DELETE", "kv", Map.of("key", "a", "modRevision", 3L));
    private static final Map<String, Object> ALARM = Map.of("memberID", 7L, "alarm", "NOSPACE");
    private static final Map<String, Object> LEASE = Map.of("ID", 7L, "TTL", 1_000_000_000L);

    private final Recorder recorder = new Recorder();

    @Test
    void progressProvesThatAWatchLacksAnEventUnlessItsFilterDropsIt() throws UnsuitableEventException {
        putAndDelete();
        var progress = Map.<String, Object>of("watchId", -1L, "revision", 3L);
        watch(Map.of("filters", List.of("NODELETE")), events(Map.of("kv", X)), progress);
        assertThat(check()).isInstanceOf(Verdict.Valid.class);

        watch(Map.of("filters", List.of("NOPUT")), progress);
        assertThat(check().explanation()).startsWith("watch 0 of process 1 lacks the deletion of a at revision 3");
    }

    @Test
    void previousPairMayBeMissingUntilAReadShowsThatItWasNotCompacted() throws UnsuitableEventException {
        putAndDelete();
        watch(Map.of("prevKv", true), events(Map.of("kv", X), DELETION));
        assertThat(check()).isInstanceOf(Verdict.Valid.class);

        recorder.done(0, "Range", Map.of("key", "b", "revision", 2L), at(3));
        assertThat(check().explanation()).contains("the deletion of a with the previous pair {} instead of");
    }

    @Test
    void onlyAWatchThatAcceptsFragmentsGetsThem() throws UnsuitableEventException {
        putAndDelete();
        var fragment = with(events(Map.of("kv", X)), Map.of("fragment", true));
        watch(Map.of("fragment", true), fragment, events(DELETION));
        assertThat(check()).isInstanceOf(Verdict.Valid.class);

        watch(Map.of(), fragment, events(DELETION));
        assertThat(kinds()).containsExactly("fragment");
    }

    @Test
    void repeatedWriteOfASessionGetsItsFirstAnswer() throws UnsuitableEventException {
        var write = with(PUT_X, Map.of("session", 1L, "number", 1L));
        recorder.done(0, "Put", write, at(2)).done(0, "Put", PUT_X, at(3)).done(0, "Put", write, at(2));
        assertThat(check()).isInstanceOf(Verdict.Valid.class);

        recorder.done(0, "Put", write, at(4));
        assertThat(kinds()).containsExactly("session");
    }

    @Test
    void writeOfASessionThatLackedItsLeaseIsNeverExecuted() throws UnsuitableEventException {
        var write = with(PUT_X, Map.of("lease", 7L, "session", 1L, "number", 1L));
        recorder.failed(0, "Put", write, "etcdserver: requested lease not found")
                .done(0, "LeaseGrant", LEASE, with(LEASE, at(1)));
        assertThat(check()).isInstanceOf(Verdict.Valid.class);

        recorder.done(0, "Put", write, at(2));
        assertThat(kinds()).containsExactly("session");
    }

    @Test
    void faultNoSpaceExcusesOnlyRefusalsForLackOfSpace() throws UnsuitableEventException {
        recorder.event(Event.NEMESIS, EventType.INFO, "no-space", Map.of("fault", "no-space"))
                .failed(0, "Put", PUT_X, "etcdserver: mvcc: database space exceeded")
                .done(0, "Alarm", Map.of(), at(1));
        assertThat(check()).isInstanceOf(Verdict.Valid.class);

        recorder.failed(0, "Put", PUT_X, "etcdserver: corrupt cluster").done(0, "Alarm", Map.of(), at(1));
        assertThat(kinds()).containsExactly("alarm");
    }

    @Test
    void alarmMustRefuseOnlyWhileItIsCertainlyActive() throws UnsuitableEventException {
        raiseAlarm();
        recorder.invoke(1, "Alarm", with(ALARM, Map.of("action", "DEACTIVATE"))).done(0, "Put", PUT_X, at(2));
        assertThat(check()).isInstanceOf(Verdict.Valid.class);

        recorder.clear();
        raiseAlarm();
        recorder.done(
                0,
                "Txn",
                Map.of("failure", List.of(Map.of("requestPut", PUT_X))),
                with(at(1), Map.of("succeeded", true)));
        assertThat(kinds()).containsExactly("alarm");
    }

    @Test
    void idOfALeaseIsFreeAgainOnlyAfterItsRevocation() throws UnsuitableEventException {
        recorder.done(0, "LeaseGrant", LEASE, with(LEASE, at(1)))
                .done(0, "LeaseRevoke", Map.of("ID", 7L), at(1))
                .done(0, "LeaseGrant", LEASE, with(LEASE, at(1)));
        assertThat(check()).isInstanceOf(Verdict.Valid.class);

        recorder.done(0, "LeaseGrant", LEASE, with(LEASE, at(1)));
        assertThat(check().explanation()).startsWith("LeaseGrant of process 0 is accepted, although lease 7 exists");
    }

    @Test
    void leaseShowsExactlyItsKeys() throws UnsuitableEventException {
        var asked = Map.of("ID", 7L, "keys", true);
        recorder.done(0, "Put", with(PUT_X, Map.of("lease", 7L)), at(2))
                .done(0, "LeaseTimeToLive", asked, with(at(2), Map.of("ID", 7L, "keys", List.of("a"))));
        assertThat(check()).isInstanceOf(Verdict.Valid.class);

        recorder.done(0, "LeaseTimeToLive", asked, with(at(2), Map.of("ID", 7L)));
        assertThat(kinds()).containsExactly("lease");
    }

    @Test
    void keyThatIsNoTextIsExplainedLegibly() throws UnsuitableEventException {
        String key = "a\0\1" + "_".repeat(200);
        recorder.done(0, "Put", Map.of("key", key), at(2)).done(0, "Range", Map.of("key", key), at(2));

        assertThat(check().explanation()).startsWith("Range of process 0 lacks a\\0\\u0001_{200 times} at revision 2");
    }

    private void putAndDelete() {
        recorder.done(0, "Put", PUT_X, at(2))
                .done(0, "DeleteRange", Map.of("key", "a"), with(at(3), Map.of("deleted", 1L)));
    }

    private void raiseAlarm() {
        var answer = with(at(1), Map.of("alarms", List.of(ALARM)));
        recorder.done(0, "Alarm", with(ALARM, Map.of("action", "ACTIVATE")), answer);
    }

    private void watch(Map<String, Object> options, Object... responses) {
        var create = with(options, Map.of("key", "a", "startRevision", 2L));
        var all = Stream.concat(Stream.of(Map.of("created", true)), Stream.of(responses))
                .toList();
        recorder.done(1, "Watch", Map.of("creates", List.of(create)), with(at(3), Map.of("responses", all)));
    }

    private static Map<String, Object> events(Object... events) {
        return Map.of("events", List.of(events));
    }

    private static Map<String, Object> at(long revision) {
        return Map.of("revision", revision);
    }

    private static Map<String, Object> with(Map<String, Object> some, Map<String, Object> more) {
        var all = new HashMap<>(some);
        all.putAll(more);
        return all;
    }

    private Verdict check() throws UnsuitableEventException {
        return new StoreChecker().check(recorder.history());
    }

    private Set<String> kinds() throws UnsuitableEventException {
        return check() instanceof Verdict.Invalid invalid ? invalid.kinds() : Set.of();
    }
}
