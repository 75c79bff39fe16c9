package io.raftkv.server.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftkv.client.proto.authpb.Role;
import io.raftkv.client.proto.authpb.User;
import io.raftkv.server.bbolt.DamagedFileException;
import io.raftkv.server.permissions.AuthState;
import io.raftkv.server.proto.AuthSettings;
import io.raftkv.server.proto.StoredUser;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;

/** Users and roles in etcd's buckets {@code auth}, {@code authUsers} and {@code authRoles}. */
public final class AuthBuckets {
    private static final byte[] ON = {1};
    private static final byte[] OFF = {0};

    private AuthBuckets() {}

    static Map<String, byte[]> settings(AuthState state) {
        return Map.of(
                Buckets.AUTH_ENABLED,
                state.isEnabled() ? ON : OFF,
                Buckets.AUTH_REVISION,
                ByteBuffer.allocate(Long.BYTES).putLong(state.revision()).array());
    }

    static Map<String, byte[]> users(AuthState state) {
        var users = new TreeMap<String, byte[]>();
        state.users().forEach((name, user) -> users.put(name, user.getUser().toByteArray()));
        return users;
    }

    static Map<String, byte[]> roles(AuthState state) {
        var roles = new TreeMap<String, byte[]>();
        state.roles().forEach((name, role) -> roles.put(name, role.toByteArray()));
        return roles;
    }

    static boolean areNeeded(Map<String, byte[]> settings) {
        byte[] enabled = settings.get(Buckets.AUTH_ENABLED);
        return enabled != null && enabled.length > 0 && enabled[0] == 1;
    }

    /**
     * The users and roles of a backup. Tokens of the old cluster are not valid in the new one.
     *
     * @param changedAt index of the log entry that the backup stands for
     */
    public static AuthState read(
            Map<String, byte[]> settings, Map<String, byte[]> users, Map<String, byte[]> roles, long changedAt)
            throws DamagedFileException {
        byte[] revision = settings.get(Buckets.AUTH_REVISION);
        if (revision != null && revision.length != Long.BYTES) {
            throw new DamagedFileException(Buckets.AUTH_REVISION + " is not a number");
        }
        long current = revision == null
                ? AuthState.INITIAL.revision()
                : ByteBuffer.wrap(revision).getLong();
        if (current == AuthState.INITIAL.revision() && users.isEmpty() && roles.isEmpty()) {
            return AuthState.INITIAL; // releases without users can open the store, too
        }
        var storedUsers = new TreeMap<String, StoredUser>();
        var storedRoles = new TreeMap<String, Role>();
        try {
            for (var user : users.entrySet()) {
                var read = User.parseFrom(user.getValue()).toBuilder().setName(ByteString.copyFromUtf8(user.getKey()));
                storedUsers.put(
                        user.getKey(),
                        StoredUser.newBuilder().setUser(read).setSince(current).build());
            }
            for (var role : roles.entrySet()) {
                storedRoles.put(role.getKey(), withoutEmptyKeys(Role.parseFrom(role.getValue())));
            }
        } catch (InvalidProtocolBufferException e) {
            throw new DamagedFileException("a user or a role cannot be decoded");
        }
        return new AuthState(
                AuthSettings.newBuilder()
                        .setEnabled(areNeeded(settings))
                        .setRevision(current)
                        .setChangedAt(changedAt)
                        .build(),
                storedUsers,
                storedRoles);
    }

    /** etcd 3.4 stores a permission with an empty key, but allows nothing with it. Here it would begin at the first key. */
    private static Role withoutEmptyKeys(Role role) {
        var effective = role.getKeyPermissionList().stream()
                .filter(permission -> !permission.getKey().isEmpty())
                .toList();
        return role.toBuilder()
                .clearKeyPermission()
                .addAllKeyPermission(effective)
                .build();
    }
}
