package io.raftkv.server.permissions;

import static io.raftkv.client.proto.authpb.Permission.Type.READ;
import static io.raftkv.client.proto.authpb.Permission.Type.READWRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.server.auth.Users;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.proto.InternalRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

class AuthChangesTest {
    private AuthState state = AuthState.INITIAL;
    private long index;

    private void apply(InternalRequest.Builder request) {
        try {
            state = AuthChanges.apply(state, request.build(), ++index);
        } catch (KvException e) {
            throw new AssertionError(e);
        }
    }

    private void isRefused(InternalRequest.Builder request, KvError error) {
        assertThatThrownBy(() -> AuthChanges.apply(state, request.build(), index + 1))
                .isInstanceOfSatisfying(
                        KvException.class,
                        refused -> assertThat(refused.error()).isEqualTo(error));
    }

    @Test
    void usersAreRequiredOnlyWhenSomebodyCanManageThem() {
        isRefused(Users.enable(), KvError.ROOT_USER_MISSING);
        apply(Users.add("root"));
        isRefused(Users.enable(), KvError.ROOT_ROLE_MISSING);
        apply(Users.grant("root", "root"));
        apply(Users.enable());

        isRefused(Users.delete("root"), KvError.INVALID_AUTH_MANAGEMENT);
        isRefused(Users.revoke("root", "root"), KvError.INVALID_AUTH_MANAGEMENT);
        isRefused(Users.deleteRole("root"), KvError.INVALID_AUTH_MANAGEMENT);
        apply(Users.disable());
        apply(Users.delete("root"));
    }

    /** A token can be signed for the revision after the last change, before users are required. */
    @Test
    void eachChangeRaisesTheRevisionExceptRequiringUsers() {
        Users.usual().forEach(request -> {
            long before = state.revision();
            apply(request);
            assertThat(state.revision()).isEqualTo(request.hasAuthEnable() ? before : before + 1);
        });
    }

    @Test
    void requestThatChangesNothingLeavesTheStateAsItIs() {
        Users.usual().forEach(this::apply);
        var before = state;
        apply(Users.enable());
        apply(Users.grant("ann", "writer"));

        assertThat(state).isSameAs(before);
    }

    /** Known bug 15619: empty intervals as permissions. */
    @Test
    void permissionForNoKeyIsRefused() {
        apply(Users.addRole("role"));

        isRefused(Users.permit("role", READ, "", ""), KvError.INVALID_AUTH_MANAGEMENT);
        isRefused(Users.permit("role", READ, "b", "a"), KvError.INVALID_AUTH_MANAGEMENT);
        isRefused(Users.permit("role", READ, "b", "b"), KvError.INVALID_AUTH_MANAGEMENT);
        isRefused(
                InternalRequest.newBuilder()
                        .setRoleGrantPermission(Users.permit("role", READ, "a", "").getRoleGrantPermission().toBuilder()
                                .clearPerm()),
                KvError.PERMISSION_NOT_GIVEN);
        apply(Users.permit("role", READ, "b", "\0"));
    }

    @Test
    void permissionForTheSameKeysReplacesTheEarlierOne() {
        apply(Users.addRole("role"));
        apply(Users.permit("role", READ, "b", ""));
        apply(Users.permit("role", READ, "a", "c"));
        apply(Users.permit("role", READWRITE, "b", ""));

        assertThat(state.roles().get("role").getKeyPermissionList())
                .extracting(permission -> permission.getKey().toStringUtf8() + permission.getPermType())
                .containsExactly("aREAD", "bREADWRITE");
        isRefused(Users.forbid("role", "b", "c"), KvError.PERMISSION_NOT_GRANTED);
        apply(Users.forbid("role", "b", ""));
    }

    @Test
    void deletedRoleIsTakenFromAllUsersWhoKeepTheirPasswords() {
        Users.usual().forEach(this::apply);
        var ann = Caller.of("ann", state.revision());
        apply(Users.deleteRole("writer"));

        assertThat(state.users().get("ann").getUser().getRolesList()).isEmpty();
        assertThat(state.recognizes(ann)).isTrue();
    }

    @Test
    void duplicatesAndUnknownNamesAreRefused() {
        Users.usual().forEach(this::apply);

        isRefused(Users.add(""), KvError.USER_NAME_EMPTY);
        isRefused(Users.add("ann"), KvError.USER_EXISTS);
        isRefused(Users.delete("bob"), KvError.USER_NOT_FOUND);
        isRefused(Users.changePassword("bob"), KvError.USER_NOT_FOUND);
        isRefused(Users.grant("bob", "writer"), KvError.USER_NOT_FOUND);
        isRefused(Users.grant("ann", "reader"), KvError.ROLE_NOT_FOUND);
        isRefused(Users.revoke("ann", "reader"), KvError.ROLE_NOT_GRANTED);
        isRefused(Users.addRole(""), KvError.ROLE_NAME_EMPTY);
        isRefused(Users.addRole("writer"), KvError.ROLE_EXISTS);
        isRefused(Users.deleteRole("reader"), KvError.ROLE_NOT_FOUND);
        isRefused(Users.permit("reader", READ, "a", ""), KvError.ROLE_NOT_FOUND);
    }

    /** Known bug 14547: tokens went bad at each change of the rights. */
    @Test
    void proofOfIdentityIsVoidOnlyAfterAChangeOfThePasswordOrAnotherUserOfThatName() {
        Users.usual().forEach(this::apply);
        var early = Caller.of("ann", state.revision());
        apply(Users.revoke("ann", "writer"));
        apply(Users.add("bob"));
        apply(Users.permit("writer", READ, "z", ""));
        assertThat(state.recognizes(early)).isTrue();

        apply(Users.changePassword("ann"));
        assertThat(state.recognizes(early)).isFalse();
        var later = Caller.of("ann", state.revision());
        assertThat(state.recognizes(later)).isTrue();

        apply(Users.delete("ann"));
        apply(Users.add("ann"));
        assertThat(state.recognizes(later)).isFalse();
    }

    @Test
    void onlyAClientWithoutUserAndTokenIsAnonymous() {
        assertThat(List.of(
                        Caller.ANONYMOUS, Caller.UNRECOGNIZED, Caller.MEMBER, Caller.of("root", 0), Caller.of("", 1)))
                .filteredOn(Caller::isAnonymous)
                .containsExactly(Caller.ANONYMOUS);
    }
}
