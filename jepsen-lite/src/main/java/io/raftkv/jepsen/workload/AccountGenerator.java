package io.raftkv.jepsen.workload;

import static io.raftkv.jepsen.model.Accounts.ROOT;
import static io.raftkv.jepsen.workload.Chance.anyOf;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.raftkv.client.proto.authpb.Permission;
import io.raftkv.client.proto.authpb.UserAddOptions;
import io.raftkv.client.proto.etcdserverpb.AuthDisableRequest;
import io.raftkv.client.proto.etcdserverpb.AuthEnableRequest;
import io.raftkv.client.proto.etcdserverpb.AuthGrpc;
import io.raftkv.client.proto.etcdserverpb.AuthRoleAddRequest;
import io.raftkv.client.proto.etcdserverpb.AuthRoleDeleteRequest;
import io.raftkv.client.proto.etcdserverpb.AuthRoleGetRequest;
import io.raftkv.client.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.raftkv.client.proto.etcdserverpb.AuthRoleListRequest;
import io.raftkv.client.proto.etcdserverpb.AuthRoleRevokePermissionRequest;
import io.raftkv.client.proto.etcdserverpb.AuthStatusRequest;
import io.raftkv.client.proto.etcdserverpb.AuthUserAddRequest;
import io.raftkv.client.proto.etcdserverpb.AuthUserChangePasswordRequest;
import io.raftkv.client.proto.etcdserverpb.AuthUserDeleteRequest;
import io.raftkv.client.proto.etcdserverpb.AuthUserGetRequest;
import io.raftkv.client.proto.etcdserverpb.AuthUserGrantRoleRequest;
import io.raftkv.client.proto.etcdserverpb.AuthUserListRequest;
import io.raftkv.client.proto.etcdserverpb.AuthUserRevokeRoleRequest;
import io.raftkv.jepsen.model.Accounts;
import io.raftkv.jepsen.workload.internal.Etcd;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/** Draws requests to the Auth service. */
final class AccountGenerator {

    static final String ROOT_PASSWORD = "jepsen";

    /** The users other than root. One name is a prefix of the other, and so it is with the roles. */
    static final List<String> USERS = List.of("ann", "anna");

    /** A user who can never log in, not even after a change of the password. */
    static final String WITHOUT_PASSWORD = "bob";

    private static final List<String> ROLES = List.of("r", "r1", "s");

    /** The keys of permissions. Some are adjacent, some overlap, and the last is empty and therefore invalid. */
    private static final List<List<String>> INTERVALS = List.of(
            List.of("a", ""),
            List.of("a", "b"),
            List.of("a", "d"),
            List.of("b", "c"),
            List.of("b1", ""),
            List.of("c", "e"),
            List.of("d", "e"),
            List.of("d/", "\0"),
            List.of("e", "g"),
            List.of("f", "\0"),
            List.of("\0", "\0"),
            List.of("g", "f"));

    private static final List<Permission.Type> TYPES =
            List.of(Permission.Type.READ, Permission.Type.WRITE, Permission.Type.READWRITE);

    private static final List<Question> READS = allReads();

    private AccountGenerator() {}

    /** The requests that enable authentication, whatever has happened to root. */
    static List<Question> enabling() {
        return List.of(addUser(ROOT, ROOT_PASSWORD), grantRole(ROOT, ROOT), enable());
    }

    /** The requests that give a user some permissions. */
    static List<Question> firstUser(RandomGenerator random) {
        String user = USERS.getFirst();
        String role = ROLES.getFirst();
        return List.of(
                addUser(user, "first"),
                addRole(role),
                grantRole(user, role),
                grant(random, role, INTERVALS),
                grant(random, role, INTERVALS));
    }

    /** Changes that random draws would seldom reach in a short run. */
    static List<Question> rareChanges() {
        return List.of(
                addUser(WITHOUT_PASSWORD, ""),
                changePassword(WITHOUT_PASSWORD, ROOT_PASSWORD),
                changePassword(USERS.getFirst(), "second"),
                deleteRole(ROOT),
                deleteRole(ROLES.getLast()));
    }

    /**
     * A change, mostly one that succeeds.
     *
     * @param password a new one; empty if there is no time for hashing
     */
    static Question change(RandomGenerator random, Accounts expected, String password) {
        String user = anyOf(random, USERS);
        String role = anyOf(random, ROLES);
        if (random.nextInt(5) > 0) {
            if (!expected.users().containsKey(user) && !password.isEmpty()) {
                return addUser(user, password);
            }
            if (!expected.roles().containsKey(role)) {
                return addRole(role);
            }
            if (expected.rolesOf(user).contains(ROOT)) {
                return revokeRole(user, ROOT);
            }
        }
        int kind = random.nextInt(password.isEmpty() ? 30 : 37);
        return switch (kind) {
            case 0, 1, 2, 3, 4, 5 -> grantRole(user, role);
            case 6, 7, 8 -> revokeRole(user, role);
            case 9, 10, 11, 12, 13, 14 -> revoke(random, expected, role);
            case 15 -> deleteRole(role);
            case 16 -> grantRole(user, ROOT);
            case 17 -> addRole(random.nextBoolean() ? role : ROOT);
            case 18 -> anyOf(random, List.of(deleteRole(ROOT), deleteUser(ROOT), revokeRole(ROOT, ROOT), enable()));
            case 30, 31 -> deleteUser(user);
            case 32, 33 -> changePassword(user, password);
            case 34 -> addUser(user, password);
            case 35, 36 -> disable();
            default -> grant(random, role, random.nextInt(3) == 0 ? nearGrants(expected, role) : INTERVALS);
        };
    }

    /** Any read. */
    static Question read(RandomGenerator random) {
        return anyOf(random, READS);
    }

    private static List<Question> allReads() {
        var all = new ArrayList<>(List.of(
                status(),
                of(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance()),
                of(AuthGrpc.getRoleListMethod(), AuthRoleListRequest.getDefaultInstance()),
                getUser(ROOT),
                getRole(ROOT)));
        USERS.forEach(user -> all.add(getUser(user)));
        ROLES.forEach(role -> all.add(getRole(role)));
        return List.copyOf(all);
    }

    /** The reads that show the effect of a change. */
    static List<Question> readsAfter(Question change) {
        var request = change.request();
        if (change.function().startsWith("User")) {
            return List.of(status(), getUser(request.text("name") + request.text("user")));
        }
        return change.function().startsWith("Role")
                ? List.of(status(), getRole(request.text("name") + request.text("role")))
                : List.of(status());
    }

    static Question status() {
        return of(AuthGrpc.getAuthStatusMethod(), AuthStatusRequest.getDefaultInstance());
    }

    private static Question enable() {
        return of(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance());
    }

    static Question disable() {
        return of(AuthGrpc.getAuthDisableMethod(), AuthDisableRequest.getDefaultInstance());
    }

    private static Question addUser(String name, String password) {
        var options = UserAddOptions.newBuilder().setNoPassword(password.isEmpty());
        var request = AuthUserAddRequest.newBuilder().setName(name).setPassword(password);
        return of(AuthGrpc.getUserAddMethod(), request.setOptions(options).build());
    }

    static Question deleteUser(String name) {
        var request = AuthUserDeleteRequest.newBuilder().setName(name);
        return of(AuthGrpc.getUserDeleteMethod(), request.build());
    }

    private static Question changePassword(String name, String password) {
        var request = AuthUserChangePasswordRequest.newBuilder().setName(name).setPassword(password);
        return of(AuthGrpc.getUserChangePasswordMethod(), request.build());
    }

    private static Question grantRole(String user, String role) {
        var request = AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role);
        return of(AuthGrpc.getUserGrantRoleMethod(), request.build());
    }

    private static Question revokeRole(String user, String role) {
        var request = AuthUserRevokeRoleRequest.newBuilder().setName(user).setRole(role);
        return of(AuthGrpc.getUserRevokeRoleMethod(), request.build());
    }

    private static Question getUser(String name) {
        var request = AuthUserGetRequest.newBuilder().setName(name);
        return of(AuthGrpc.getUserGetMethod(), request.build());
    }

    private static Question addRole(String name) {
        var request = AuthRoleAddRequest.newBuilder().setName(name);
        return of(AuthGrpc.getRoleAddMethod(), request.build());
    }

    private static Question deleteRole(String name) {
        var request = AuthRoleDeleteRequest.newBuilder().setRole(name);
        return of(AuthGrpc.getRoleDeleteMethod(), request.build());
    }

    private static Question getRole(String name) {
        var request = AuthRoleGetRequest.newBuilder().setRole(name);
        return of(AuthGrpc.getRoleGetMethod(), request.build());
    }

    /**
     * If a role has several permissions that begin at one key, etcd may add a second one for the same interval in place of
     * changing its type. So those intervals always have the same type in a role.
     */
    private static Question grant(RandomGenerator random, String role, List<List<String>> intervals) {
        List<String> keys = anyOf(random, intervals);
        int index = INTERVALS.indexOf(keys);
        int type = keys.getFirst().equals("a") ? index + ROLES.indexOf(role) : random.nextInt(TYPES.size());
        var permission = Permission.newBuilder()
                .setPermType(TYPES.get(type % TYPES.size()))
                .setKey(Etcd.bytes(keys.getFirst()))
                .setRangeEnd(Etcd.bytes(keys.getLast()));
        var request = AuthRoleGrantPermissionRequest.newBuilder().setName(role).setPerm(permission);
        return of(AuthGrpc.getRoleGrantPermissionMethod(), request.build());
    }

    /** The intervals that begin where a permission of a role does; all if it has none. */
    private static List<List<String>> nearGrants(Accounts expected, String role) {
        Set<Accounts.Grant> grants = expected.roles().getOrDefault(role, Set.of());
        var near = INTERVALS.stream()
                .filter(keys -> grants.stream().anyMatch(grant -> grant.key().equals(keys.getFirst())))
                .toList();
        return near.isEmpty() ? INTERVALS : near;
    }

    private static Question revoke(RandomGenerator random, Accounts expected, String role) {
        List<String> keys = anyOf(random, nearGrants(expected, role));
        var request = AuthRoleRevokePermissionRequest.newBuilder()
                .setRole(role)
                .setKey(Etcd.bytes(keys.getFirst()))
                .setRangeEnd(Etcd.bytes(keys.getLast()));
        return of(AuthGrpc.getRoleRevokePermissionMethod(), request.build());
    }

    private static <Q extends Message, A extends Message> Question of(MethodDescriptor<Q, A> method, Q request) {
        return Question.of(method, request, PlainMessage::of).linearizable(true);
    }
}
