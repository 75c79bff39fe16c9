package io.raftkv.server.permissions;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.authpb.Permission;
import io.raftkv.client.proto.authpb.Role;
import io.raftkv.client.proto.authpb.User;
import io.raftkv.client.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.raftkv.client.proto.etcdserverpb.AuthRoleRevokePermissionRequest;
import io.raftkv.client.proto.etcdserverpb.AuthUserAddRequest;
import io.raftkv.client.proto.etcdserverpb.AuthUserChangePasswordRequest;
import io.raftkv.client.proto.etcdserverpb.AuthUserGrantRoleRequest;
import io.raftkv.client.proto.etcdserverpb.AuthUserRevokeRoleRequest;
import io.raftkv.server.mvcc.Interval;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.proto.AuthSettings;
import io.raftkv.server.proto.CopyAuth;
import io.raftkv.server.proto.InternalRequest;
import io.raftkv.server.proto.StoredUser;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Executes the requests that change users, roles, and whether clients need a user. The caller's right is checked before. */
public final class AuthChanges {
    private static final Comparator<Permission> BY_KEY = Comparator.comparing(Permission::getKey, Interval.ORDER);

    private AuthChanges() {}

    /**
     * The state after a request; the same object if it changes nothing.
     *
     * @param index the log index of the request
     */
    public static AuthState apply(AuthState state, InternalRequest request, long index) throws KvException {
        var next = apply(state, request);
        return next.equals(state)
                ? state
                : next.with(next.settings().toBuilder().setChangedAt(index));
    }

    private static AuthState apply(AuthState state, InternalRequest request) throws KvException {
        return switch (request.getRequestCase()) {
            case AUTH_ENABLE -> enable(state);
            case AUTH_DISABLE -> disable(state);
            case USER_ADD -> addUser(state, request.getUserAdd());
            case USER_DELETE -> deleteUser(state, request.getUserDelete().getName());
            case USER_CHANGE_PASSWORD -> changePassword(state, request.getUserChangePassword());
            case USER_GRANT_ROLE -> grantRole(state, request.getUserGrantRole());
            case USER_REVOKE_ROLE -> revokeRole(state, request.getUserRevokeRole());
            case ROLE_ADD -> addRole(state, request.getRoleAdd().getName());
            case ROLE_DELETE -> deleteRole(state, request.getRoleDelete().getRole());
            case ROLE_GRANT_PERMISSION -> grantPermission(state, request.getRoleGrantPermission());
            case ROLE_REVOKE_PERMISSION -> revokePermission(state, request.getRoleRevokePermission());
            case SET_TOKEN_KEY -> setTokenKey(state, request.getSetTokenKey().getKey());
            case COPY_AUTH -> state.isInitial() ? from(request.getCopyAuth()) : state;
            default -> throw new IllegalArgumentException("not about users or roles: " + request.getRequestCase());
        };
    }

    /** As in etcd, this does not change the auth revision, so that a token can be signed for it in advance. */
    private static AuthState enable(AuthState state) throws KvException {
        if (state.isEnabled()) {
            return state;
        }
        if (!state.users().containsKey(AuthState.ROOT)) {
            throw new KvException(KvError.ROOT_USER_MISSING);
        }
        if (!state.isRoot(AuthState.ROOT)) {
            throw new KvException(KvError.ROOT_ROLE_MISSING);
        }
        return state.with(state.settings().toBuilder().setEnabled(true));
    }

    /** Also makes all simple tokens invalid. */
    private static AuthState disable(AuthState state) {
        return state.isEnabled()
                ? state.with(state.settings().toBuilder()
                        .setEnabled(false)
                        .setRevision(state.revision() + 1)
                        .clearTokenKey())
                : state;
    }

    private static AuthState setTokenKey(AuthState state, ByteString key) {
        return state.isEnabled() && state.tokenKey().isEmpty()
                ? state.with(state.settings().toBuilder().setTokenKey(key))
                : state;
    }

    /** The request that gives a new keyspace the users and roles of {@code source}. Tokens are not valid in both. */
    public static InternalRequest copyOf(AuthState source) {
        var copy = CopyAuth.newBuilder()
                .setEnabled(source.isEnabled())
                .setRevision(source.revision())
                .addAllUsers(source.users().values())
                .addAllRoles(source.roles().values());
        return Caller.MEMBER.sign(InternalRequest.newBuilder().setCopyAuth(copy).build());
    }

    /** The state of a keyspace that has applied a {@linkplain #copyOf copy} of {@code source} at this log index. */
    public static AuthState copiedAt(long index, AuthState source) {
        var copy = from(copyOf(source).getCopyAuth());
        return copy.with(copy.settings().toBuilder().setChangedAt(index));
    }

    private static AuthState from(CopyAuth copy) {
        var users = new TreeMap<String, StoredUser>();
        copy.getUsersList().forEach(user -> users.put(user.getUser().getName().toStringUtf8(), user));
        var roles = new TreeMap<String, Role>();
        copy.getRolesList().forEach(role -> roles.put(role.getName().toStringUtf8(), role));
        var settings = AuthSettings.newBuilder().setEnabled(copy.getEnabled()).setRevision(copy.getRevision());
        return new AuthState(settings.build(), users, roles);
    }

    // Users.

    private static AuthState addUser(AuthState state, AuthUserAddRequest request) throws KvException {
        var name = request.getName();
        if (name.isEmpty()) {
            throw new KvException(KvError.USER_NAME_EMPTY);
        }
        if (state.users().containsKey(name)) {
            throw new KvException(KvError.USER_EXISTS);
        }
        var user = User.newBuilder()
                .setName(ByteString.copyFromUtf8(name))
                .setPassword(request.getHashedPasswordBytes())
                .setOptions(request.getOptions());
        return state.withUser(name, authenticatedFromNowOn(state, user));
    }

    private static AuthState changePassword(AuthState state, AuthUserChangePasswordRequest request) throws KvException {
        var user = user(state, request.getName()).getUser();
        var password = user.getOptions().getNoPassword() ? ByteString.EMPTY : request.getHashedPasswordBytes();
        return state.withUser(
                request.getName(),
                authenticatedFromNowOn(state, user.toBuilder().setPassword(password)));
    }

    /** Makes all earlier proofs of identity void. */
    private static StoredUser authenticatedFromNowOn(AuthState state, User.Builder user) {
        return StoredUser.newBuilder()
                .setUser(user)
                .setSince(state.revision() + 1)
                .build();
    }

    private static AuthState deleteUser(AuthState state, String name) throws KvException {
        if (state.isEnabled() && name.equals(AuthState.ROOT)) {
            throw new KvException(KvError.INVALID_AUTH_MANAGEMENT);
        }
        user(state, name);
        return state.withUser(name, null);
    }

    private static AuthState grantRole(AuthState state, AuthUserGrantRoleRequest request) throws KvException {
        var user = user(state, request.getUser());
        if (!request.getRole().equals(AuthState.ROOT)) {
            role(state, request.getRole());
        }
        var roles = new TreeSet<>(user.getUser().getRolesList());
        return roles.add(request.getRole()) ? state.withUser(request.getUser(), withRoles(user, roles)) : state;
    }

    private static AuthState revokeRole(AuthState state, AuthUserRevokeRoleRequest request) throws KvException {
        boolean isRoots =
                request.getName().equals(AuthState.ROOT) && request.getRole().equals(AuthState.ROOT);
        if (state.isEnabled() && isRoots) {
            throw new KvException(KvError.INVALID_AUTH_MANAGEMENT);
        }
        var user = user(state, request.getName());
        if (!user.getUser().getRolesList().contains(request.getRole())) {
            throw new KvException(KvError.ROLE_NOT_GRANTED);
        }
        return state.withUser(request.getName(), withoutRole(user, request.getRole()));
    }

    static StoredUser withoutRole(StoredUser user, String role) {
        var roles = new TreeSet<>(user.getUser().getRolesList());
        return roles.remove(role) ? withRoles(user, roles) : user;
    }

    private static StoredUser withRoles(StoredUser user, SortedSet<String> roles) {
        return user.toBuilder()
                .setUser(user.getUser().toBuilder().clearRoles().addAllRoles(roles))
                .build();
    }

    private static StoredUser user(AuthState state, String name) throws KvException {
        var user = state.users().get(name);
        if (user == null) {
            throw new KvException(KvError.USER_NOT_FOUND);
        }
        return user;
    }

    // Roles.

    private static AuthState addRole(AuthState state, String name) throws KvException {
        if (name.isEmpty()) {
            throw new KvException(KvError.ROLE_NAME_EMPTY);
        }
        if (state.roles().containsKey(name)) {
            throw new KvException(KvError.ROLE_EXISTS);
        }
        return state.withRole(
                Role.newBuilder().setName(ByteString.copyFromUtf8(name)).build());
    }

    private static AuthState deleteRole(AuthState state, String name) throws KvException {
        if (state.isEnabled() && name.equals(AuthState.ROOT)) {
            throw new KvException(KvError.INVALID_AUTH_MANAGEMENT);
        }
        role(state, name);
        return state.withoutRole(name);
    }

    private static AuthState grantPermission(AuthState state, AuthRoleGrantPermissionRequest request)
            throws KvException {
        if (!request.hasPerm()) {
            throw new KvException(KvError.PERMISSION_NOT_GIVEN);
        }
        var added = request.getPerm();
        var interval = new Interval(added.getKey(), added.getRangeEnd());
        if (added.getKey().isEmpty() || interval.isEmpty() || added.getPermType() == Permission.Type.UNRECOGNIZED) {
            throw new KvException(KvError.INVALID_AUTH_MANAGEMENT);
        }
        var role = role(state, request.getName());
        var permissions = without(role, added.getKey(), added.getRangeEnd());
        permissions.add(added);
        permissions.sort(BY_KEY);
        return state.withRole(withPermissions(role, permissions));
    }

    private static AuthState revokePermission(AuthState state, AuthRoleRevokePermissionRequest request)
            throws KvException {
        var role = role(state, request.getRole());
        var permissions = without(role, request.getKey(), request.getRangeEnd());
        if (permissions.size() == role.getKeyPermissionCount()) {
            throw new KvException(KvError.PERMISSION_NOT_GRANTED);
        }
        return state.withRole(withPermissions(role, permissions));
    }

    private static List<Permission> without(Role role, ByteString key, ByteString rangeEnd) {
        var others = new ArrayList<>(role.getKeyPermissionList());
        others.removeIf(permission ->
                permission.getKey().equals(key) && permission.getRangeEnd().equals(rangeEnd));
        return others;
    }

    private static Role withPermissions(Role role, List<Permission> permissions) {
        return role.toBuilder()
                .clearKeyPermission()
                .addAllKeyPermission(permissions)
                .build();
    }

    private static Role role(AuthState state, String name) throws KvException {
        var role = state.roles().get(name);
        if (role == null) {
            throw new KvException(KvError.ROLE_NOT_FOUND);
        }
        return role;
    }
}
