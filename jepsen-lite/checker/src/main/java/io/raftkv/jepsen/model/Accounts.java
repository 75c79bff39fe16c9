package io.raftkv.jepsen.model;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The users and roles of a store with etcd's API, and what each request of the Auth service makes of them. Whether the
 * client may send the request is not considered here, see {@link Needs}. Immutable.
 *
 * @param revision the auth revision, which counts the changes. Enabling does not count
 * @param disabledAt the auth revision at which authentication was last disabled; 0 if it never was
 * @param roles the permissions of each role
 */
public record Accounts(
        boolean isEnabled, long revision, long disabledAt, Map<String, User> users, Map<String, Set<Grant>> roles) {

    /** The name of the user, and of the role, that may do everything. */
    public static final String ROOT = "root";

    /** Those of a new cluster. */
    public static final Accounts NONE = new Accounts(false, 1, 0, Map.of(), Map.of());

    /** The functions that change accounts. */
    public static final Set<String> CHANGES = Set.of(
            "AuthEnable",
            "AuthDisable",
            "UserAdd",
            "UserDelete",
            "UserChangePassword",
            "UserGrantRole",
            "UserRevokeRole",
            "RoleAdd",
            "RoleDelete",
            "RoleGrantPermission",
            "RoleRevokePermission");

    /** The functions that read them. */
    public static final Set<String> READS = Set.of("AuthStatus", "UserGet", "UserList", "RoleGet", "RoleList");

    /** The refusal of a login while clients need no user. */
    public static final String NOT_ENABLED = "etcdserver: authentication is not enabled";

    /** How the refusal of a wrong name or password begins. */
    public static final String LOGIN_FAILED = "etcdserver: authentication failed";

    private static final String NO_ROOT = "etcdserver: root user does not exist";
    private static final String NO_ROOT_ROLE = "etcdserver: root user does not have root role";
    private static final String USER_EXISTS = "etcdserver: user name already exists";
    private static final String NO_USER = "etcdserver: user name not found";
    private static final String ROLE_EXISTS = "etcdserver: role name already exists";
    private static final String NO_ROLE = "etcdserver: role name not found";
    private static final String ROLE_NOT_GRANTED = "etcdserver: role is not granted to the user";
    private static final String NOT_GRANTED = "etcdserver: permission is not granted to the role";
    private static final String INVALID = "etcdserver: invalid auth management";

    /** The refusals that depend on the accounts, and not on the client. */
    public static final Set<String> REASONS = Set.of(
            NO_ROOT, NO_ROOT_ROLE, USER_EXISTS, NO_USER, ROLE_EXISTS, NO_ROLE, ROLE_NOT_GRANTED, NOT_GRANTED, INVALID);

    /**
     * A user.
     *
     * @param password null if the user cannot log in
     * @param since the auth revision at which the user got this password
     */
    public record User(@Nullable String password, long since, Set<String> roles) {

        private User withRoles(Consumer<Set<String>> change) {
            return new User(password, since, changed(roles, change));
        }
    }

    /**
     * A permission.
     *
     * @param type {@code WRITE}, {@code READWRITE}, or empty for reading
     */
    public record Grant(String type, String key, String rangeEnd) {

        /** Reads a message of etcd's API. */
        public static Grant of(EtcdMessage message) {
            return new Grant(message.text("permType"), message.text("key"), message.text("rangeEnd"));
        }

        private boolean hasKeysOf(Grant other) {
            return key.equals(other.key) && rangeEnd.equals(other.rangeEnd);
        }
    }

    /** The accounts after a request, and its answer. */
    public record Result(Accounts accounts, Map<String, Object> answer) {}

    /** An answer in the form that {@link #execute} gives it: the order of permissions does not count. */
    public static Map<?, ?> comparable(EtcdMessage answer) {
        return answer.fields().containsKey("perm")
                ? Map.of("perm", answer.messages("perm").stream().map(Grant::of).collect(Collectors.toSet()))
                : answer.fields();
    }

    /** Executes one of the {@link #CHANGES} or {@link #READS}. */
    public Result execute(String function, EtcdMessage request) {
        String name = request.text("name");
        String role = request.text("role");
        return switch (function) {
            case "AuthEnable" -> enable();
            case "AuthDisable" ->
                done(isEnabled ? new Accounts(false, revision + 1, revision + 1, users, roles) : this);
            case "UserAdd" -> addUser(name, request);
            case "UserDelete" -> deleteUser(name);
            case "UserChangePassword" -> changePassword(name, request.text("password"));
            case "UserGrantRole" -> grantRole(request.text("user"), role);
            case "UserRevokeRole" -> revokeRole(name, role);
            case "RoleAdd" -> roles.containsKey(name) ? refused(ROLE_EXISTS) : withRole(name, Set.of());
            case "RoleDelete" -> deleteRole(role);
            case "RoleGrantPermission" -> grant(name, Grant.of(request.message("perm")));
            case "RoleRevokePermission" -> revoke(role, Grant.of(request));
            case "AuthStatus" ->
                new Result(
                        this,
                        isEnabled
                                ? Map.of("enabled", true, "authRevision", revision)
                                : Map.of("authRevision", revision));
            case "UserGet" -> users.containsKey(name) ? names("roles", rolesOf(name)) : refused(NO_USER);
            case "UserList" -> names("users", users.keySet());
            case "RoleGet" -> permissions(role);
            case "RoleList" -> names("roles", roles.keySet());
            default -> throw new IllegalArgumentException("a function of the Auth service, but found " + function);
        };
    }

    /** Why a login is refused; empty if it succeeds. */
    public String refusalOfLogin(String name, String password) {
        User user = users.get(name);
        return !isEnabled ? NOT_ENABLED : user != null && password.equals(user.password) ? "" : LOGIN_FAILED;
    }

    /** The roles of a user; none if there is no such user. */
    public Set<String> rolesOf(String name) {
        User user = users.get(name);
        return user == null ? Set.of() : user.roles;
    }

    /** The permissions of all roles of a user. */
    List<Grant> grantsOf(String name) {
        return rolesOf(name).stream()
                .flatMap(role -> roles.getOrDefault(role, Set.of()).stream())
                .toList();
    }

    private Result enable() {
        if (!users.containsKey(ROOT)) {
            return refused(NO_ROOT);
        }
        return rolesOf(ROOT).contains(ROOT)
                ? done(new Accounts(true, revision, disabledAt, users, roles))
                : refused(NO_ROOT_ROLE);
    }

    private Result addUser(String name, EtcdMessage request) {
        String password = request.message("options").isSet("noPassword") ? null : request.text("password");
        return users.containsKey(name)
                ? refused(USER_EXISTS)
                : withUser(name, new User(password, revision + 1, Set.of()));
    }

    private Result deleteUser(String name) {
        if (isEnabled && name.equals(ROOT)) {
            return refused(INVALID);
        }
        return users.containsKey(name) ? next(changed(users, all -> all.remove(name)), roles) : refused(NO_USER);
    }

    private Result changePassword(String name, String password) {
        User user = users.get(name);
        return user == null
                ? refused(NO_USER)
                : withUser(name, new User(user.password == null ? null : password, revision + 1, user.roles));
    }

    private Result grantRole(String name, String role) {
        User user = users.get(name);
        if (user == null) {
            return refused(NO_USER);
        }
        if (!role.equals(ROOT) && !roles.containsKey(role)) {
            return refused(NO_ROLE);
        }
        return user.roles.contains(role) ? done(this) : withUser(name, user.withRoles(all -> all.add(role)));
    }

    private Result revokeRole(String name, String role) {
        if (isEnabled && name.equals(ROOT) && role.equals(ROOT)) {
            return refused(INVALID);
        }
        User user = users.get(name);
        if (user == null) {
            return refused(NO_USER);
        }
        return user.roles.contains(role)
                ? withUser(name, user.withRoles(all -> all.remove(role)))
                : refused(ROLE_NOT_GRANTED);
    }

    private Result deleteRole(String role) {
        if (isEnabled && role.equals(ROOT)) {
            return refused(INVALID);
        }
        if (!roles.containsKey(role)) {
            return refused(NO_ROLE);
        }
        return next(
                changed(users, all -> all.replaceAll((name, user) -> user.withRoles(own -> own.remove(role)))),
                changed(roles, all -> all.remove(role)));
    }

    private Result grant(String role, Grant grant) {
        if (new Needs.Keys(grant.key, grant.rangeEnd).isEmpty()) {
            return refused(INVALID);
        }
        Set<Grant> before = roles.get(role);
        if (before == null) {
            return refused(NO_ROLE);
        }
        return withRole(role, changed(before, all -> {
            all.removeIf(grant::hasKeysOf);
            all.add(grant);
        }));
    }

    private Result revoke(String role, Grant keys) {
        Set<Grant> before = roles.get(role);
        if (before == null) {
            return refused(NO_ROLE);
        }
        return before.stream().anyMatch(keys::hasKeysOf)
                ? withRole(role, changed(before, all -> all.removeIf(keys::hasKeysOf)))
                : refused(NOT_GRANTED);
    }

    private Result permissions(String role) {
        Set<Grant> grants = roles.get(role);
        if (grants == null) {
            return refused(NO_ROLE);
        }
        Set<Grant> shown = role.equals(ROOT) ? Set.of(new Grant("READWRITE", "", "\0")) : grants;
        return new Result(this, shown.isEmpty() ? Map.of() : Map.of("perm", shown));
    }

    private Result names(String field, Set<String> names) {
        return new Result(this, names.isEmpty() ? Map.of() : Map.of(field, List.copyOf(new TreeSet<>(names))));
    }

    private Result withUser(String name, User user) {
        return next(changed(users, all -> all.put(name, user)), roles);
    }

    private Result withRole(String name, Set<Grant> grants) {
        return next(users, changed(roles, all -> all.put(name, grants)));
    }

    private Result next(Map<String, User> newUsers, Map<String, Set<Grant>> newRoles) {
        return done(new Accounts(isEnabled, revision + 1, disabledAt, newUsers, newRoles));
    }

    private static Result done(Accounts accounts) {
        return new Result(accounts, Map.of());
    }

    private Result refused(String reason) {
        return new Result(this, Map.of(EtcdStore.REFUSED, reason));
    }

    private static <T> Set<T> changed(Set<T> set, Consumer<Set<T>> change) {
        var copy = new HashSet<>(set);
        change.accept(copy);
        return copy;
    }

    private static <T> Map<String, T> changed(Map<String, T> map, Consumer<Map<String, T>> change) {
        var copy = new HashMap<>(map);
        change.accept(copy);
        return copy;
    }
}
