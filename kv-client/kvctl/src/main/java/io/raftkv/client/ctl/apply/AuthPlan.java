package io.raftkv.client.ctl.apply;

import static io.raftkv.client.ctl.apply.Declaration.ROOT;

import com.google.protobuf.TextFormat;
import io.raftkv.client.Auth;
import io.raftkv.client.Credentials;
import io.raftkv.client.KeyRange;
import io.raftkv.client.Permission;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The steps to the declared roles and users. Everything is granted before anything is taken away, so a user who has a right
 * at the start and at the end has it all the time. The user and the role {@code root} stay, even if the file lacks them.
 */
final class AuthPlan {

    private final Auth auth;
    private final List<PlannedChange> grants = new ArrayList<>();
    private final List<PlannedChange> revocations = new ArrayList<>();

    private AuthPlan(Auth auth) {
        this.auth = auth;
    }

    /** @param logsIn whether the cluster accepts a password, which it tells only while it requires users */
    static List<PlannedChange> of(Declaration declared, Auth auth, Predicate<Credentials> logsIn) {
        if (declared.auth() == null && declared.roles() == null && declared.users() == null) {
            return List.of();
        }
        boolean isEnabled = auth.status().enabled();
        var plan = new AuthPlan(auth);
        var roles = declared.roles();
        if (roles != null) {
            plan.planRoles(roles);
        }
        var users = declared.users();
        if (users != null && roles == null) {
            requireRoles(users, auth.roles().names());
        }
        if (users != null) {
            plan.planUsers(users, isEnabled ? logsIn : any -> true);
        }
        var steps = new ArrayList<>(plan.grants);
        steps.addAll(plan.revocations);
        if (isEnabled && Boolean.FALSE.equals(declared.auth())) {
            steps.add(PlannedChange.decisive("disable authentication", auth::disable));
        } else if (!isEnabled && Boolean.TRUE.equals(declared.auth())) {
            // No request tells whether the servers will accept a certificate in place of a password.
            steps.add(
                    users != null && declared.rootLogin() == null
                            ? PlannedChange.byHand(
                                    "root has no password-file; add one, or run 'kvctl auth enable' if the"
                                            + " servers have --client-cert-auth and you have a certificate for root")
                            : PlannedChange.decisive("enable authentication", () -> enable(declared, auth)));
        }
        return List.copyOf(steps);
    }

    /** A file without roles relies on those of the cluster. */
    private static void requireRoles(Map<String, Declaration.User> users, List<String> present) {
        for (var user : users.values()) {
            for (String role : user.roles()) {
                if (!role.equals(ROOT) && !present.contains(role)) {
                    throw new UnfitFileException(
                            "the role '" + role + "' does not exist; correct its name, or declare it under roles");
                }
            }
        }
    }

    /**
     * Creates root anew, because it may have another password or be unable to have one. That would lock everybody out, and
     * the cluster does not tell before it is too late.
     */
    private static void enable(Declaration declared, Auth auth) {
        var root = declared.rootLogin();
        if (root != null) {
            var roles = auth.rolesOf(ROOT).names();
            auth.deleteUser(ROOT);
            auth.addUser(root);
            roles.forEach(role -> auth.grantRole(ROOT, role));
        }
        auth.enable();
    }

    private void planRoles(Map<String, List<Permission>> declared) {
        var present = auth.roles().names();
        declared.forEach((role, wanted) -> {
            if (!present.contains(role)) {
                grants.add(PlannedChange.change("add role " + role, () -> auth.addRole(role)));
            }
            planPermissions(
                    role,
                    wanted,
                    present.contains(role) ? auth.permissionsOf(role).permissions() : List.of());
        });
        for (String role : present) {
            if (!declared.containsKey(role) && !role.equals(ROOT)) {
                revocations.add(PlannedChange.change("delete role " + role, () -> auth.deleteRole(role)));
            }
        }
    }

    private void planPermissions(String role, List<Permission> wanted, List<Permission> present) {
        if (role.equals(ROOT)) {
            return;
        }
        for (Permission permission : wanted) {
            if (!present.contains(permission)) {
                var grant = PlannedChange.change(
                        "grant " + text(permission) + " to role " + role, () -> auth.grantPermission(role, permission));
                // A grant replaces the permission for the same keys, and so may take a right away.
                (permission.type() != Permission.Type.READWRITE && covers(present, permission) ? revocations : grants)
                        .add(grant);
            }
        }
        for (Permission permission : present) {
            if (!covers(wanted, permission)) {
                revocations.add(PlannedChange.change(
                        "revoke " + text(permission) + " from role " + role,
                        () -> auth.revokePermission(role, permission.range())));
            }
        }
    }

    private static boolean covers(List<Permission> all, Permission one) {
        return all.stream().anyMatch(other -> other.range().equals(one.range()));
    }

    private void planUsers(Map<String, Declaration.User> declared, Predicate<Credentials> logsIn) {
        var present = auth.users().names();
        declared.forEach((name, user) -> {
            var login = user.login();
            if (!present.contains(name)) {
                grants.add(PlannedChange.change(
                        "add user " + name + (login == null ? " without a password" : ""),
                        login == null ? () -> auth.addUserWithoutPassword(name) : () -> auth.addUser(login)));
            } else if (login != null && !logsIn.test(login)) {
                // Decisive, because this run may be logged in with the old password.
                grants.add(PlannedChange.decisive(
                        "change the password of user " + name, () -> auth.changePassword(login)));
            }
            planRolesOf(name, user, present.contains(name) ? auth.rolesOf(name).names() : List.of());
        });
        for (String name : present) {
            if (!declared.containsKey(name) && !name.equals(ROOT)) {
                revocations.add(PlannedChange.change("delete user " + name, () -> auth.deleteUser(name)));
            }
        }
    }

    private void planRolesOf(String name, Declaration.User user, List<String> present) {
        for (String role : user.roles()) {
            if (!present.contains(role)) {
                grants.add(PlannedChange.change(
                        "grant role " + role + " to user " + name, () -> auth.grantRole(name, role)));
            }
        }
        for (String role : present) {
            if (!user.roles().contains(role)) {
                // First, because deleting the role would make this request fail.
                revocations.addFirst(PlannedChange.change(
                        "revoke role " + role + " from user " + name, () -> auth.revokeRole(name, role)));
            }
        }
    }

    private static String text(Permission permission) {
        var range = permission.range();
        String key = "\"" + TextFormat.escapeBytes(range.key()) + "\"";
        String keys;
        if (range.equals(KeyRange.all())) {
            keys = "all keys";
        } else if (range.end().isEmpty()) {
            keys = "key " + key;
        } else if (range.equals(KeyRange.prefix(range.key()))) {
            keys = "prefix " + key;
        } else if (range.equals(KeyRange.from(range.key()))) {
            keys = "the keys from " + key;
        } else {
            keys = "the keys from " + key + " to before \"" + TextFormat.escapeBytes(range.end()) + "\"";
        }
        return permission.type().name().toLowerCase(Locale.ROOT) + " on " + keys;
    }
}
