package io.raftkv.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.model.UnsuitableEventException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AuthCheckerTest {

    private static final Map<String, Object> DONE = Map.of();
    private static final Map<String, Object> DENIED = Map.of("refused", AuthChecker.DENIED);
    private static final Map<String, Object> INVALID_TOKEN = Map.of("refused", "etcdserver: invalid auth token");
    private static final Map<String, Object> REVOCATION = asRoot(Map.of("name", "ann", "role", "r"));
    private static final Map<String, Object> PUT = asAnn(Map.of("key", "b", "value", "1"));

    /** The auth revision after the set-up. */
    private static final long REVISION = 8;

    private final Recorder recorder = new Recorder();

    /** Ann may read and write the keys from a to b, and write those from b to c. */
    @BeforeEach
    void setUp() {
        recorder.done(0, "UserAdd", anonymous(Map.of("name", "root", "password", "r")), DONE)
                .done(0, "UserGrantRole", anonymous(Map.of("user", "root", "role", "root")), DONE)
                .done(0, "UserAdd", anonymous(Map.of("name", "ann", "password", "a")), DONE)
                .done(0, "RoleAdd", anonymous(Map.of("name", "r")), DONE)
                .done(0, "UserGrantRole", anonymous(Map.of("user", "ann", "role", "r")), DONE)
                .done(0, "RoleGrantPermission", permission("READWRITE", "a", "b"), DONE)
                .done(0, "RoleGrantPermission", permission("WRITE", "b", "c"), DONE)
                .done(0, "AuthEnable", anonymous(Map.of()), DONE)
                .done(0, "Authenticate", Map.of("login", 1L, "request", Map.of("name", "root", "password", "r")), DONE)
                .done(0, "Authenticate", Map.of("login", 2L, "request", Map.of("name", "ann", "password", "a")), DONE);
    }

    @Test
    void adjacentPermissionsCoverAnIntervalTogether() throws UnsuitableEventException {
        recorder.done(1, "DeleteRange", asAnn(Map.of("key", "a", "rangeEnd", "c")), DONE)
                .done(1, "DeleteRange", asAnn(Map.of("key", "a", "rangeEnd", "c", "prevKv", true)), DENIED);
        assertGood();

        recorder.done(1, "DeleteRange", asAnn(Map.of("key", "a", "rangeEnd", "c")), DENIED);
        assertViolation("refused");
    }

    @Test
    void transactionNeedsTheRightsForEveryBranch() throws UnsuitableEventException {
        var nested = Map.of("failure", List.of(Map.of("requestRange", Map.of("key", "b"))));
        recorder.done(1, "Txn", asAnn(Map.of("success", List.of(Map.of("requestTxn", nested)))), DONE);

        assertViolation("allowed");
    }

    @Test
    void requestDuringARevocationMayGoEitherWayButNotAfterIt() throws UnsuitableEventException {
        recorder.invoke(0, "UserRevokeRole", REVOCATION)
                .done(1, "Put", PUT, DONE)
                .done(1, "Put", PUT, DENIED)
                .ok(0, "UserRevokeRole", DONE);
        assertGood();

        recorder.done(1, "Put", PUT, DONE);
        assertViolation("allowed");
    }

    @Test
    void changeWithoutAnAnswerExcusesARefusalOnlyUntilTheRevisionShowsThatItHadNoEffect()
            throws UnsuitableEventException {
        recorder.invoke(0, "UserRevokeRole", REVOCATION)
                .event(0, EventType.INFO, "UserRevokeRole", REVOCATION)
                .done(1, "Put", PUT, DENIED);
        assertGood();

        recorder.done(1, "AuthStatus", anonymous(Map.of()), Map.of("enabled", true, "authRevision", REVISION));
        assertViolation("refused");
    }

    @Test
    void refusedChangeMustHaveNoEffect() throws UnsuitableEventException {
        recorder.done(1, "RoleAdd", asAnn(Map.of("name", "s")), DENIED)
                .done(0, "RoleList", asRoot(Map.of()), Map.of("roles", List.of("r", "s")));

        assertViolation("accounts");
    }

    @Test
    void valueOfARefusedPutMustNotBeRead() throws UnsuitableEventException {
        recorder.done(1, "Put", asAnn(Map.of("key", "c", "value", "2")), DENIED)
                .done(0, "Range", asRoot(Map.of("key", "c")), Map.of("seen", List.of("2")));

        assertViolation("effect");
    }

    @Test
    void newPasswordMakesATokenInvalid() throws UnsuitableEventException {
        recorder.done(0, "UserChangePassword", asRoot(Map.of("name", "ann", "password", "b")), DONE)
                .done(1, "Put", PUT, INVALID_TOKEN);
        assertGood();

        recorder.done(1, "Put", PUT, DONE);
        assertViolation("allowed");
    }

    @Test
    void validTokenMustBeAccepted() throws UnsuitableEventException {
        recorder.done(1, "Put", PUT, INVALID_TOKEN);

        assertViolation("refused");
    }

    @Test
    void memberThatAFaultKeepsBehindMayNotKnowAToken() throws UnsuitableEventException {
        recorder.event(Event.NEMESIS, EventType.INFO, "partition-one", null).done(1, "Put", PUT, INVALID_TOKEN);

        assertGood();
    }

    private static Map<String, Object> permission(String type, String key, String end) {
        return anonymous(Map.of("name", "r", "perm", Map.of("permType", type, "key", key, "rangeEnd", end)));
    }

    private static Map<String, Object> anonymous(Map<String, Object> request) {
        return Map.of("request", request);
    }

    private static Map<String, Object> asRoot(Map<String, Object> request) {
        return Map.of("request", request, "user", "root", "login", 1L);
    }

    private static Map<String, Object> asAnn(Map<String, Object> request) {
        return Map.of("request", request, "user", "ann", "login", 2L);
    }

    private void assertGood() throws UnsuitableEventException {
        assertThat(new AuthChecker().check(recorder.history())).isInstanceOf(Verdict.Valid.class);
    }

    private void assertViolation(String kind) throws UnsuitableEventException {
        assertThat(new AuthChecker().check(recorder.history()))
                .isInstanceOfSatisfying(
                        Verdict.Invalid.class,
                        invalid -> assertThat(invalid.kinds()).containsExactly(kind));
    }
}
