package io.raftkv.client;

import io.grpc.MethodDescriptor;
import io.raftkv.client.proto.authpb.UserAddOptions;
import io.raftkv.client.proto.etcdserverpb.AuthDisableRequest;
import io.raftkv.client.proto.etcdserverpb.AuthDisableResponse;
import io.raftkv.client.proto.etcdserverpb.AuthEnableRequest;
import io.raftkv.client.proto.etcdserverpb.AuthEnableResponse;
import io.raftkv.client.proto.etcdserverpb.AuthGrpc;
import io.raftkv.client.proto.etcdserverpb.AuthRoleAddRequest;
import io.raftkv.client.proto.etcdserverpb.AuthRoleAddResponse;
import io.raftkv.client.proto.etcdserverpb.AuthRoleDeleteRequest;
import io.raftkv.client.proto.etcdserverpb.AuthRoleDeleteResponse;
import io.raftkv.client.proto.etcdserverpb.AuthRoleGetRequest;
import io.raftkv.client.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.raftkv.client.proto.etcdserverpb.AuthRoleGrantPermissionResponse;
import io.raftkv.client.proto.etcdserverpb.AuthRoleListRequest;
import io.raftkv.client.proto.etcdserverpb.AuthRoleRevokePermissionRequest;
import io.raftkv.client.proto.etcdserverpb.AuthRoleRevokePermissionResponse;
import io.raftkv.client.proto.etcdserverpb.AuthStatusRequest;
import io.raftkv.client.proto.etcdserverpb.AuthUserAddRequest;
import io.raftkv.client.proto.etcdserverpb.AuthUserAddResponse;
import io.raftkv.client.proto.etcdserverpb.AuthUserChangePasswordRequest;
import io.raftkv.client.proto.etcdserverpb.AuthUserChangePasswordResponse;
import io.raftkv.client.proto.etcdserverpb.AuthUserDeleteRequest;
import io.raftkv.client.proto.etcdserverpb.AuthUserDeleteResponse;
import io.raftkv.client.proto.etcdserverpb.AuthUserGetRequest;
import io.raftkv.client.proto.etcdserverpb.AuthUserGrantRoleRequest;
import io.raftkv.client.proto.etcdserverpb.AuthUserGrantRoleResponse;
import io.raftkv.client.proto.etcdserverpb.AuthUserListRequest;
import io.raftkv.client.proto.etcdserverpb.AuthUserRevokeRoleRequest;
import io.raftkv.client.proto.etcdserverpb.AuthUserRevokeRoleResponse;
import io.raftkv.client.proto.etcdserverpb.ResponseHeader;
import java.util.function.Function;

/**
 * Manages users and roles. As soon as {@link #enable} has been called, each client needs a user, see {@link
 * KvClientConfig#credentials}. The user and the role {@code root} may do everything.
 *
 * <p>Safe for use by many threads. The methods block, and throw the same exceptions as those of {@link KvClient}.
 */
public final class Auth {
    private final RequestSender sender;

    Auth(RequestSender sender) {
        this.sender = sender;
    }

    /** Requires users from now on. There must be a user {@code root} with the role {@code root}. */
    public Header enable() {
        return change(
                AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance(), AuthEnableResponse::getHeader);
    }

    /** Lets everybody do everything again. The users and roles remain. */
    public Header disable() {
        return change(
                AuthGrpc.getAuthDisableMethod(),
                AuthDisableRequest.getDefaultInstance(),
                AuthDisableResponse::getHeader);
    }

    /** Whether users are required. */
    public AuthStatus status() {
        var status = read(AuthGrpc.getAuthStatusMethod(), AuthStatusRequest.getDefaultInstance());
        return new AuthStatus(ResponseMessages.of(status.getHeader()), status.getEnabled(), status.getAuthRevision());
    }

    /** Adds a user, who has no roles yet. */
    public Header addUser(Credentials user) {
        return addUser(AuthUserAddRequest.newBuilder().setName(user.user()).setPassword(user.password()));
    }

    /** Adds a user who is identified only by the common name of a client certificate. */
    public Header addUserWithoutPassword(String user) {
        return addUser(AuthUserAddRequest.newBuilder()
                .setName(user)
                .setOptions(UserAddOptions.newBuilder().setNoPassword(true)));
    }

    private Header addUser(AuthUserAddRequest.Builder request) {
        return change(AuthGrpc.getUserAddMethod(), request.build(), AuthUserAddResponse::getHeader);
    }

    /** Deletes a user, whose clients are locked out at once. */
    public Header deleteUser(String user) {
        return change(
                AuthGrpc.getUserDeleteMethod(),
                AuthUserDeleteRequest.newBuilder().setName(user).build(),
                AuthUserDeleteResponse::getHeader);
    }

    /** Changes the password of a user, whose clients must then log in again. */
    public Header changePassword(Credentials user) {
        return change(
                AuthGrpc.getUserChangePasswordMethod(),
                AuthUserChangePasswordRequest.newBuilder()
                        .setName(user.user())
                        .setPassword(user.password())
                        .build(),
                AuthUserChangePasswordResponse::getHeader);
    }

    /** Gives a role to a user. */
    public Header grantRole(String user, String role) {
        return change(
                AuthGrpc.getUserGrantRoleMethod(),
                AuthUserGrantRoleRequest.newBuilder()
                        .setUser(user)
                        .setRole(role)
                        .build(),
                AuthUserGrantRoleResponse::getHeader);
    }

    /** Takes a role from a user. */
    public Header revokeRole(String user, String role) {
        return change(
                AuthGrpc.getUserRevokeRoleMethod(),
                AuthUserRevokeRoleRequest.newBuilder()
                        .setName(user)
                        .setRole(role)
                        .build(),
                AuthUserRevokeRoleResponse::getHeader);
    }

    /** The names of all users. */
    public Names users() {
        var list = read(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance());
        return new Names(ResponseMessages.of(list.getHeader()), list.getUsersList());
    }

    /** The roles of a user. */
    public Names rolesOf(String user) {
        var answer = read(
                AuthGrpc.getUserGetMethod(),
                AuthUserGetRequest.newBuilder().setName(user).build());
        return new Names(ResponseMessages.of(answer.getHeader()), answer.getRolesList());
    }

    /** Adds a role, which has no permissions yet. */
    public Header addRole(String role) {
        return change(
                AuthGrpc.getRoleAddMethod(),
                AuthRoleAddRequest.newBuilder().setName(role).build(),
                AuthRoleAddResponse::getHeader);
    }

    /** Deletes a role, and takes it from all users. */
    public Header deleteRole(String role) {
        return change(
                AuthGrpc.getRoleDeleteMethod(),
                AuthRoleDeleteRequest.newBuilder().setRole(role).build(),
                AuthRoleDeleteResponse::getHeader);
    }

    /** Adds a permission to a role. Replaces an earlier permission for the same range. */
    public Header grantPermission(String role, Permission permission) {
        return change(
                AuthGrpc.getRoleGrantPermissionMethod(),
                AuthRoleGrantPermissionRequest.newBuilder()
                        .setName(role)
                        .setPerm(RequestMessages.of(permission))
                        .build(),
                AuthRoleGrantPermissionResponse::getHeader);
    }

    /** Removes the permission for exactly this range from a role. */
    public Header revokePermission(String role, KeyRange range) {
        return change(
                AuthGrpc.getRoleRevokePermissionMethod(),
                AuthRoleRevokePermissionRequest.newBuilder()
                        .setRole(role)
                        .setKey(range.key())
                        .setRangeEnd(range.end())
                        .build(),
                AuthRoleRevokePermissionResponse::getHeader);
    }

    /** The names of all roles. */
    public Names roles() {
        var list = read(AuthGrpc.getRoleListMethod(), AuthRoleListRequest.getDefaultInstance());
        return new Names(ResponseMessages.of(list.getHeader()), list.getRolesList());
    }

    /** The permissions of a role. */
    public Permissions permissionsOf(String role) {
        var answer = read(
                AuthGrpc.getRoleGetMethod(),
                AuthRoleGetRequest.newBuilder().setRole(role).build());
        return new Permissions(
                ResponseMessages.of(answer.getHeader()),
                answer.getPermList().stream().map(ResponseMessages::of).toList());
    }

    private <Q, A> Header change(MethodDescriptor<Q, A> method, Q request, Function<A, ResponseHeader> header) {
        return ResponseMessages.of(header.apply(Blocking.join(sender.send(method, request, RequestKind.WRITE))));
    }

    private <Q, A> A read(MethodDescriptor<Q, A> method, Q request) {
        return Blocking.join(sender.send(method, request, RequestKind.READ));
    }
}
