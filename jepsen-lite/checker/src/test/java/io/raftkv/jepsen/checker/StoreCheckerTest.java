package io.raftkv.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.model.MvccModel;
import io.raftkv.jepsen.model.UnsuitableEventException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StoreCheckerTest {

    private static final Map<String, Object> ALL = Map.of("key", "\0", "rangeEnd", "\0");

    private static final Map<String, Object> KEEPING_A = Map.of("key", "a", "ignoreValue", true);
    private static final Map<String, Object> NO_KEY = Map.of("refused", "etcdserver: key not found");

    private final Recorder recorder = new Recorder();

    @Test
    void wrongAnswerIsNamedWithTheRightOneAndTheWriteThatSaysSo() throws UnsuitableEventException {
        put("a", "x", 2);
        put("a", "y", 3);
        put("b", "z", 4);
        recorder.done(1, "Range", Map.of("key", "a"), range(4, pair("a", "y", 2, 3, 1)));

        assertThat(invalid().explanation())
                .isEqualTo("""
                    Range of process 1 shows version 1 of a instead of 2 at revision 4; the last change of a was Put of process 0
                      cannot be: process 1: Range {key=a} (event 6) -> ok %s (event 7)
                      must be: {count=1, kvs=[{createRevision=2, key=a, modRevision=3, value=y, version=2}]}
                      because of: process 0: Put %s (event 2) -> ok {revision=3} (event 3)\
                    """.formatted(range(4, pair("a", "y", 2, 3, 1)), Map.of("key", "a", "value", "y")));
        assertThat(invalid().kinds()).containsExactly("version");
        assertThat(invalid().events()).containsExactly(2, 3, 6, 7);
    }

    @Test
    void wrongNestedComparisonIsBlamedOnItsOwnKey() throws UnsuitableEventException {
        put("a", "x", 2);
        put("b", "y", 3);
        var holds = Map.of("key", "a", "version", 1L);
        var nested = Map.of(
                "compare", List.of(holds, Map.of("key", "b", "version", 7L)),
                "failure", List.of(Map.of("requestPut", Map.of("key", "c"))));
        var responses = List.of(Map.of("responseTxn", Map.of("succeeded", true)));
        recorder.done(
                1,
                "Txn",
                Map.of("compare", List.of(holds), "success", List.of(Map.of("requestTxn", nested))),
                Map.of("revision", 3L, "succeeded", true, "responses", responses));

        assertThat(invalid().explanation().lines().findFirst().orElseThrow())
                .contains("succeeded true instead of false", "in operation 1", "version=7", "the last change of b")
                .doesNotContain("key=a");
        assertThat(invalid().events()).containsExactly(2, 3, 4, 5);
    }

    @Test
    void transactionIsToldWithAllOfTheBranchThatRan() throws UnsuitableEventException {
        var reads = IntStream.range(0, 20)
                .mapToObj(number -> Map.of("requestRange", Map.of("key", "ran" + number)))
                .toList();
        var request = Map.of("success", reads, "failure", List.of(Map.of("requestRange", Map.of("key", "other"))));
        recorder.done(0, "Txn", request, Map.of("revision", 1L, "succeeded", true, "responses", List.of()));

        assertThat(invalid().explanation())
                .contains("ran0", "ran10", "ran19", "failure=(not executed)")
                .doesNotContain("other");
    }

    @Test
    void answerMustNotComeFromBeforeARevisionThatWasShown() throws UnsuitableEventException {
        put("a", "x", 2);
        var old = with(ALL, "countOnly", true);
        recorder.done(1, "Range", with(old, "serializable", true), Map.of("revision", 1L));
        assertThat(check()).isInstanceOf(Verdict.Valid.class);

        recorder.done(1, "Range", old, Map.of("revision", 1L));
        assertThat(invalid().kinds()).containsExactly("stale");
    }

    @Test
    void acknowledgedWriteIsNotReplacedByAnother() throws UnsuitableEventException {
        put("a", "x", 2);
        put("b", "y", 2);

        assertThat(invalid().kinds()).containsExactly("twice");
    }

    @Test
    void writeThatWasAppliedTwiceIsNamed() throws UnsuitableEventException {
        put("a", "x", 2);
        put("b", "y", 3);
        recorder.done(1, "Range", Map.of("key", "a"), range(4, pair("a", "x", 2, 4, 2)));

        assertThat(invalid().explanation())
                .startsWith("Put of process 0 was applied twice, at revision 2 and at revision 4");
    }

    @Test
    void writeThatWasAppliedBeforeTheRevisionOfItsAnswerIsNamedToo() throws UnsuitableEventException {
        recorder.done(0, "Put", Map.of("key", "a", "value", "x"), Map.of("revision", 3L));
        recorder.done(1, "Range", Map.of("key", "a", "revision", 2L), range(3, pair("a", "x", 2, 2, 1)));

        assertThat(invalid().explanation())
                .startsWith("Put of process 0 was applied twice, at revision 3 and at revision 2");
    }

    @Test
    void revisionNeedsAWrite() throws UnsuitableEventException {
        put("a", "x", 2);
        recorder.done(1, "DeleteRange", Map.of("key", "b"), Map.of("revision", 3L));

        assertThat(invalid().kinds()).containsExactly("revision");
    }

    @Test
    void writeWithoutAnAnswerTakesEffectOnceAtAnyLaterRevision() throws UnsuitableEventException {
        unanswered("Put", Map.of("key", "a", "value", "x"));
        unanswered("DeleteRange", Map.of("key", "b"));
        put("b", "y", 2);
        put("b", "z", 4);
        recorder.done(1, "Range", Map.of("key", "b"), range(4, pair("b", "z", 4, 4, 1)));
        assertThat(check()).as("the deletion made revision 3").isInstanceOf(Verdict.Valid.class);

        recorder.done(1, "Range", Map.of("key", "a"), range(5, pair("a", "x", 5, 5, 1)));
        assertThat(check()).as("the put made revision 5").isInstanceOf(Verdict.Valid.class);

        put("c", "z", 7);
        assertThat(invalid().kinds()).as("nothing can have made revision 6").containsExactly("revision");
    }

    @Test
    void readOfAnOldRevisionShowsWhatWasThere() throws UnsuitableEventException {
        put("a", "x", 2);
        put("a", "y", 3);
        recorder.done(1, "Range", with(ALL, "revision", 2L), range(3, pair("a", "x", 2, 2, 1)));
        assertThat(check()).isInstanceOf(Verdict.Valid.class);

        recorder.done(1, "Range", with(ALL, "revision", 2L), range(3, pair("a", "y", 2, 3, 2)));
        assertThat(invalid().kinds()).containsExactly("value");
    }

    @Test
    void compactedRevisionsAreRefusedAndNoOthers() throws UnsuitableEventException {
        var compacted = Map.of("refused", "etcdserver: mvcc: required revision has been compacted");
        put("a", "x", 2);
        put("a", "y", 3);
        recorder.done(0, "Compact", Map.of("revision", 3L), Map.of("revision", 3L));
        recorder.done(1, "Range", with(ALL, "revision", 2L), compacted);
        assertThat(check()).isInstanceOf(Verdict.Valid.class);

        var before = recorder.history();
        recorder.done(1, "Range", with(ALL, "revision", 3L), compacted);
        assertThat(invalid().kinds()).containsExactly("refused");

        var other = new Recorder();
        before.events().forEach(event -> other.event(event.process(), event.type(), event.function(), event.value()));
        other.done(1, "Range", with(ALL, "revision", 2L), range(3, pair("a", "x", 2, 2, 1)));
        assertThat(new StoreChecker().check(other.history()))
                .isInstanceOfSatisfying(
                        Verdict.Invalid.class,
                        verdict -> assertThat(verdict.kinds()).containsExactly("compacted"));
    }

    @Test
    void putThatKeepsTheValueIsRefusedOnlyWithoutAKey() throws UnsuitableEventException {
        recorder.done(0, "Put", KEEPING_A, NO_KEY);
        put("a", "x", 2);
        assertThat(check()).isInstanceOf(Verdict.Valid.class);

        recorder.done(0, "Put", KEEPING_A, NO_KEY);
        assertThat(invalid().kinds()).containsExactly("refused");
    }

    @Test
    void transactionWithTwoFaultsMayBeRefusedForEitherButForNoOther() throws UnsuitableEventException {
        var future = Map.of("requestRange", Map.of("key", "a", "revision", 9L));
        var both = Map.of("success", List.of(future, Map.of("requestPut", KEEPING_A)));
        recorder.done(0, "Txn", both, NO_KEY);
        recorder.done(0, "Txn", both, Map.of("refused", "etcdserver: mvcc: required revision is a future revision"));
        assertThat(check()).isInstanceOf(Verdict.Valid.class);

        put("a", "x", 2);
        recorder.done(0, "Txn", both, NO_KEY);
        assertThat(invalid().kinds()).containsExactly("refused");
    }

    @Test
    void refusalMayFollowFromAnyPossibleOrderOfUnansweredWrites() throws UnsuitableEventException {
        unanswered("Put", Map.of("key", "a", "value", "x"));
        unanswered("Put", Map.of("key", "b", "value", "x"));
        recorder.done(1, "Range", Map.of("key", "c"), Map.of("revision", 2L));
        recorder.done(1, "Put", KEEPING_A, NO_KEY);
        put("c", "x", 3);
        assertThat(check()).as("the put of b made revision 2").isInstanceOf(Verdict.Valid.class);

        recorder.done(1, "Range", with(ALL, "revision", 2L), range(3, pair("a", "x", 2, 2, 1)));
        assertThat(invalid().kinds()).as("the put of a did").containsExactly("refused");
    }

    @Test
    void unansweredWriteExcusesARefusalOnlyIfItIsTheReason() throws UnsuitableEventException {
        put("a", "x", 2);
        unanswered("Put", Map.of("key", "b", "value", "x"));
        recorder.done(1, "Put", KEEPING_A, NO_KEY);
        assertThat(invalid().kinds()).containsExactly("refused");

        recorder.clear();
        put("a", "x", 2);
        unanswered("DeleteRange", Map.of("key", "a"));
        recorder.done(1, "Put", KEEPING_A, NO_KEY);
        assertThat(check()).isInstanceOf(Verdict.Valid.class);
    }

    @Test
    void revokedLeaseHasNoKeysWhenThatIsAcknowledged() throws UnsuitableEventException {
        recorder.done(0, "Put", Map.of("key", "a", "value", "x", "lease", 7L), Map.of("revision", 2L));
        recorder.done(0, "LeaseRevoke", Map.of("ID", 7L), Map.of("revision", 3L));
        put("b", "x", 4);
        assertThat(check()).isInstanceOf(Verdict.Valid.class);

        recorder.clear();
        recorder.done(0, "Put", Map.of("key", "a", "value", "x", "lease", 7L), Map.of("revision", 2L));
        recorder.done(0, "LeaseRevoke", Map.of("ID", 7L), Map.of("revision", 2L));
        put("b", "x", 3);
        assertThat(invalid().kinds()).containsExactly("lease");
    }

    @Test
    void revocationWithoutAnAnswerMayTakeEffectAfterAnEqualOneThatWasAnswered() throws UnsuitableEventException {
        recorder.done(0, "Put", Map.of("key", "a", "value", "x", "lease", 7L), Map.of("revision", 2L));
        unanswered("LeaseRevoke", Map.of("ID", 7L));
        recorder.done(1, "LeaseRevoke", Map.of("ID", 7L), Map.of("revision", 3L));
        recorder.done(1, "LeaseGrant", Map.of("ID", 7L, "TTL", 99L), Map.of("ID", 7L, "TTL", 99L, "revision", 3L));
        recorder.done(1, "Put", Map.of("key", "a", "value", "y", "lease", 7L), Map.of("revision", 4L));
        recorder.done(1, "Range", Map.of("key", "a"), Map.of("revision", 5L));

        assertThat(check()).isInstanceOf(Verdict.Valid.class);
    }

    @Test
    void refusalForAReasonThatKeysDoNotShowIsNotJudged() throws UnsuitableEventException {
        recorder.done(
                0,
                "Put",
                Map.of("key", "a", "value", "x", "lease", 7L),
                Map.of("refused", "etcdserver: requested lease not found"));
        put("a", "x", 2);
        assertThat(check()).isInstanceOf(Verdict.Valid.class);
    }

    @Test
    void commandLineJudgesTheSameHistory() throws UnsuitableEventException {
        var checker = new LinearizabilityChecker(new MvccModel(), Limits.usual());
        put("a", "x", 2);
        assertThat(checker.judge(recorder.history())).isInstanceOf(Linearizability.Linearizable.class);

        put("a", "x", 2);
        assertThat(checker.judge(recorder.history()))
                .isInstanceOfSatisfying(
                        Linearizability.NotLinearizable.class,
                        violation -> assertThat(violation.explanation())
                                .isEqualTo(invalid().explanation()));
    }

    @Test
    void malformedRequestIsNamed() {
        recorder.done(0, "Range", Map.of("key", "a", "limit", "many"), Map.of("revision", 1L));

        assertThatThrownBy(this::check)
                .isInstanceOfSatisfying(
                        UnsuitableEventException.class,
                        wrong -> assertThat(wrong.expected())
                                .isEqualTo("expected a whole number in the field limit, but found many"));
    }

    @Test
    void refusalWithoutAReasonIsNamed() {
        recorder.done(0, "Put", Map.of("key", "a"), Collections.singletonMap("refused", null));

        assertThatThrownBy(this::check)
                .isInstanceOfSatisfying(
                        UnsuitableEventException.class,
                        wrong -> assertThat(wrong.expected()).contains("reason as a text in the field refused"));
    }

    private void put(String key, String value, long revision) {
        recorder.done(0, "Put", Map.of("key", key, "value", value), Map.of("revision", revision));
    }

    private void unanswered(String function, Map<String, Object> request) {
        recorder.invoke(0, function, request).event(0, EventType.INFO, function, request);
    }

    private static Map<String, Object> with(Map<String, Object> request, String name, Object value) {
        var more = new HashMap<>(request);
        more.put(name, value);
        return more;
    }

    private static Map<String, Object> range(long revision, Map<String, Object> pair) {
        return Map.of("revision", revision, "count", 1L, "kvs", List.of(pair));
    }

    private static Map<String, Object> pair(String key, String value, long created, long modified, long version) {
        return Map.of(
                "key", key, "value", value, "createRevision", created, "modRevision", modified, "version", version);
    }

    private Verdict.Invalid invalid() {
        try {
            return (Verdict.Invalid) check();
        } catch (UnsuitableEventException e) {
            throw new AssertionError(e);
        }
    }

    private Verdict check() throws UnsuitableEventException {
        return new StoreChecker().check(recorder.history());
    }
}
