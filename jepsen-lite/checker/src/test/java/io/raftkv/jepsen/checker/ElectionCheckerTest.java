package io.raftkv.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.model.UnsuitableEventException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ElectionCheckerTest {

    private static final Map<String, Object> FIRST = pair(1, 3);
    private static final Map<String, Object> SECOND = pair(2, 4);
    private static final Map<String, Object> BOTH = Map.of("kvs", List.of(FIRST, SECOND));
    private static final Map<String, Object> ONLY_SECOND = Map.of("kvs", List.of(SECOND));
    private static final Map<String, Object> SECOND_LEADS = Map.of("name", "e", "key", "e/2", "rev", 4L, "lease", 2L);

    private final Recorder recorder = new Recorder();

    @Test
    void campaignWinsOnlyWhenNobodyIsAhead() throws UnsuitableEventException {
        done("campaign", Map.of("since", 3L), won(ONLY_SECOND));
        assertThat(check()).isInstanceOf(Verdict.Valid.class);

        done("campaign", Map.of("since", 3L), won(BOTH));
        assertViolation("another is ahead");
    }

    @Test
    void campaignMayWinAfterItsLeaseHasEnded() throws UnsuitableEventException {
        done("campaign", Map.of("since", 3L), won(Map.of()));

        assertThat(check()).isInstanceOf(Verdict.Valid.class);
    }

    @Test
    void answerWhoseRevisionWasCompactedIsAccepted() throws UnsuitableEventException {
        done("leader", Map.of("since", 4L), Map.of("revision", 4L, "kv", SECOND, "lines", Map.of()));
        assertThat(check()).isInstanceOf(Verdict.Valid.class);

        done("leader", Map.of("since", 4L), Map.of("revision", 4L, "kv", SECOND, "lines", Map.of("4", BOTH)));
        assertViolation("another client is ahead");
    }

    @Test
    void observerSeesLeadersInOrder() throws UnsuitableEventException {
        var reports = List.of(Map.of("revision", 5L, "kv", SECOND), Map.of("revision", 5L, "kv", FIRST));
        done("observe", Map.of("since", 2L), Map.of("reports", reports));

        assertViolation(" after ");
    }

    @Test
    void deposedLeaderCannotEndItsLaterTerm() throws UnsuitableEventException {
        var former = Map.of("name", "e", "key", "e/2", "rev", 2L, "lease", 2L);
        var lines = Map.of("5", ONLY_SECOND, "6", Map.of(), "7", Map.of());
        done("resign", Map.of("since", 5L, "leader", former), Map.of("revision", 6L, "lines", lines));
        assertThat(check()).as("its lease may have ended").isInstanceOf(Verdict.Valid.class);

        done("resign", Map.of("since", 5L, "leader", former), Map.of("revision", 6L, "leasedAt", 7L, "lines", lines));
        assertViolation("must keep");
    }

    @Test
    void refusedProclamationIsNotBlamedForALateWriteOfTheCampaign() throws UnsuitableEventException {
        var former = Map.of("name", "e", "key", "e/2", "rev", 2L, "lease", 2L);
        done("campaign", Map.of("since", 4L, "value", "same"), Map.of("revision", 5L, "leader", SECOND_LEADS));
        done("proclaim", Map.of("since", 5L, "leader", former, "value", "new"), refusedWithValue("same"));
        done("proclaim", Map.of("since", 5L, "leader", former, "value", "same"), refusedWithValue("same"));
        assertThat(check()).isInstanceOf(Verdict.Valid.class);

        done("proclaim", Map.of("since", 5L, "leader", former, "value", "new"), refusedWithValue("new"));
        assertViolation("a refused proclamation has written");
    }

    @Test
    void clientThatStillWaitsAfterTheFaultsIsAViolation() throws UnsuitableEventException {
        recorder.done(1, HandoverChecker.SETTLE, null, Map.of("seconds", 15L, "waiting", List.of("a client waits")));

        assertViolation("a client waits");
    }

    private static Map<String, Object> won(Map<String, Object> afterwards) {
        return Map.of("revision", 4L, "leader", SECOND_LEADS, "now", 6L, "lines", Map.of("4", BOTH, "6", afterwards));
    }

    private static Map<String, Object> refusedWithValue(String value) {
        var key = Map.of("key", "e/2", "lease", 2L, "createRevision", 4L, "modRevision", 6L, "value", value);
        var lines = Map.of("6", Map.of("kvs", List.of(key)));
        return Map.of("refused", ElectionChecker.NOT_LEADER, "now", 6L, "lines", lines);
    }

    private static Map<String, Object> pair(long lease, long created) {
        return Map.of("key", "e/" + lease, "lease", lease, "createRevision", created, "modRevision", created);
    }

    private void done(String function, Map<String, Object> argument, Map<String, Object> answer) {
        recorder.event(1, EventType.INVOKE, function, "e", argument).event(1, EventType.OK, function, "e", answer);
    }

    private Verdict check() throws UnsuitableEventException {
        return new ElectionChecker().check(recorder.history());
    }

    private void assertViolation(String words) throws UnsuitableEventException {
        assertThat(check()).isInstanceOf(Verdict.Invalid.class);
        assertThat(check().explanation()).contains(words);
    }
}
