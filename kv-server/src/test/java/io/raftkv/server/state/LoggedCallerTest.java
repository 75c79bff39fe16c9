package io.raftkv.server.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.raftkv.client.proto.etcdserverpb.AlarmRequest;
import io.raftkv.client.proto.etcdserverpb.AlarmType;
import io.raftkv.client.proto.etcdserverpb.AuthEnableRequest;
import io.raftkv.client.proto.etcdserverpb.AuthUserAddRequest;
import io.raftkv.client.proto.etcdserverpb.AuthUserGrantRoleRequest;
import io.raftkv.server.SimulatedMember;
import io.raftkv.server.catalog.Changes;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.permissions.AuthChanges;
import io.raftkv.server.permissions.AuthState;
import io.raftkv.server.permissions.Caller;
import io.raftkv.server.proto.InternalRequest;
import io.raftkv.server.proto.OpenSession;
import io.raftkv.server.proto.RenewLeases;
import io.raftkv.server.proto.RetireMember;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Entries of the kinds that earlier releases have applied unchecked. */
class LoggedCallerTest {

    private final SimulatedMember member = new SimulatedMember();

    static Stream<InternalRequest> requests() {
        var alarm = AlarmRequest.newBuilder()
                .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                .setAlarm(AlarmType.NOSPACE);
        return Stream.of(
                        InternalRequest.newBuilder().setAlarm(alarm),
                        InternalRequest.newBuilder().setChangeCatalog(Changes.add("events", 1, 0)),
                        InternalRequest.newBuilder()
                                .setOpenSession(OpenSession.newBuilder().setId(1)),
                        InternalRequest.newBuilder()
                                .setRenewLeases(RenewLeases.newBuilder().addIds(1)),
                        InternalRequest.newBuilder()
                                .setRetireMember(RetireMember.newBuilder().setId(7)))
                .map(InternalRequest.Builder::build);
    }

    @BeforeEach
    void requireUsers() {
        apply(InternalRequest.newBuilder()
                .setUserAdd(AuthUserAddRequest.newBuilder().setName("root")));
        apply(InternalRequest.newBuilder()
                .setUserGrantRole(
                        AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root")));
        apply(InternalRequest.newBuilder().setAuthEnable(AuthEnableRequest.getDefaultInstance()));
    }

    private void apply(InternalRequest.Builder request) {
        member.await(member.replicated().proposeAsCaller(request.build(), Message.class));
    }

    @ParameterizedTest
    @MethodSource("requests")
    void entryWithACallerIsCheckedWhenItIsApplied(InternalRequest request) {
        long before = member.store().state().appliedIndex();

        assertThat(member.refusal(member.replicated().as(Caller.ANONYMOUS).proposeAsCaller(request, Message.class)))
                .isEqualTo(KvError.USER_NAME_EMPTY);

        assertThat(member.store().state().appliedIndex()).isEqualTo(before + 1);
        assertThat(member.await(member.replicated().as(Caller.of("root", 3)).proposeAsCaller(request, Message.class)))
                .isNotNull();
    }

    @ParameterizedTest
    @MethodSource("requests")
    void entryOfAnEarlierReleaseIsAppliedAsItWasThen(InternalRequest request) {
        assertThat(member.await(member.replicated().propose(request, Message.class)))
                .isNotNull();
    }

    @Test
    void copyOfUsersReplacesNoneThatTheKeyspaceHasHad() {
        apply(AuthChanges.copyOf(AuthState.INITIAL).toBuilder());

        assertThat(member.store().auth().isEnabled()).isTrue();
    }
}
