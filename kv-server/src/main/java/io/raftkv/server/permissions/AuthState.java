package io.raftkv.server.permissions;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.authpb.Role;
import io.raftkv.server.proto.AuthSettings;
import io.raftkv.server.proto.StoredUser;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * All users and roles at one time, and whether clients need a user. Immutable and thread-safe. {@link AuthChanges} creates
 * the next state, {@link Access} decides by it.
 *
 * <p>The permissions of a user are derived from the roles when they are first needed. They belong to this state alone, so they
 * cannot outlive it.
 */
public final class AuthState {

    /** The name of the user, and of the role, that may do everything. */
    public static final String ROOT = "root";

    /** The state of a new cluster. As in etcd, the first auth revision is 1. */
    public static final AuthState INITIAL = new AuthState(
            AuthSettings.newBuilder().setRevision(1).build(),
            Collections.emptyNavigableMap(),
            Collections.emptyNavigableMap());

    private final AuthSettings settings;
    private final NavigableMap<String, StoredUser> users;
    private final NavigableMap<String, Role> roles;
    private final Map<String, KeyPermissions> permissions = new ConcurrentHashMap<>();

    /** A state with these users and roles by name. The maps must not change afterwards. */
    public AuthState(AuthSettings settings, NavigableMap<String, StoredUser> users, NavigableMap<String, Role> roles) {
        this.settings = settings;
        this.users = Collections.unmodifiableNavigableMap(users);
        this.roles = Collections.unmodifiableNavigableMap(roles);
    }

    /** Whether clients need a user. */
    public boolean isEnabled() {
        return settings.getEnabled();
    }

    /** The auth revision, which increases with each change of a user or a role. */
    public long revision() {
        return settings.getRevision();
    }

    /** Index of the log entry that created this state, 0 for {@link #INITIAL}. No two states of a cluster share it. */
    public long changedAt() {
        return settings.getChangedAt();
    }

    /** Whether no log entry has ever changed the users, the roles or the settings. */
    public boolean isInitial() {
        return changedAt() == 0;
    }

    /** The key that signs simple tokens, empty if there is none yet. */
    public ByteString tokenKey() {
        return settings.getTokenKey();
    }

    /** Everything except the users and roles. */
    public AuthSettings settings() {
        return settings;
    }

    /** All users, by their names. */
    public NavigableMap<String, StoredUser> users() {
        return users;
    }

    /** All roles, by their names. */
    public NavigableMap<String, Role> roles() {
        return roles;
    }

    /** Whether a client's proof of identity is still valid: the user exists, with the same password as then. */
    public boolean recognizes(Caller caller) {
        var user = users.get(caller.user());
        return user != null && caller.revision() >= user.getSince();
    }

    /** Whether a user has the role that may do everything. */
    boolean isRoot(String name) {
        var user = users.get(name);
        return user != null && user.getUser().getRolesList().contains(ROOT);
    }

    KeyPermissions permissionsOf(String user) {
        return permissions.computeIfAbsent(user, name -> {
            var known = users.get(name);
            return new KeyPermissions(
                    known == null
                            ? Collections.emptyList()
                            : known.getUser().getRolesList().stream()
                                    .map(roles::get)
                                    .filter(Objects::nonNull)
                                    .toList());
        });
    }

    AuthState with(AuthSettings.Builder next) {
        return new AuthState(next.build(), users, roles);
    }

    /** The next revision, with a user added, replaced, or removed. */
    AuthState withUser(String name, @Nullable StoredUser user) {
        return new AuthState(nextRevision(), changed(users, name, user), roles);
    }

    /** The next revision, with a role added or replaced. */
    AuthState withRole(Role role) {
        return new AuthState(
                nextRevision(), users, changed(roles, role.getName().toStringUtf8(), role));
    }

    /** The next revision, without a role, which no user has any longer. */
    AuthState withoutRole(String name) {
        var remaining = new TreeMap<>(users);
        remaining.replaceAll((user, stored) -> AuthChanges.withoutRole(stored, name));
        return new AuthState(nextRevision(), remaining, changed(roles, name, null));
    }

    private AuthSettings nextRevision() {
        return settings.toBuilder().setRevision(revision() + 1).build();
    }

    private static <T> NavigableMap<String, T> changed(NavigableMap<String, T> all, String name, @Nullable T value) {
        var copy = new TreeMap<>(all);
        if (value == null) {
            copy.remove(name);
        } else {
            copy.put(name, value);
        }
        return copy;
    }
}
