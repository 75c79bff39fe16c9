package io.raftkv.server.permissions;

import io.raftkv.client.proto.authpb.Permission;
import io.raftkv.client.proto.authpb.Role;
import io.raftkv.server.mvcc.Interval;
import io.raftkv.server.mvcc.Intervals;
import java.util.Collection;

/**
 * The keys that a user may read and write, from all their roles. Adjacent permissions count as one, so an interval may
 * extend over several of them. Thread-safe, because it does not change after its creation.
 */
final class KeyPermissions {
    private final Intervals readable = new Intervals();
    private final Intervals writable = new Intervals();

    KeyPermissions(Collection<Role> roles) {
        for (Role role : roles) {
            for (Permission permission : role.getKeyPermissionList()) {
                var interval = new Interval(permission.getKey(), permission.getRangeEnd());
                if (permission.getPermType() != Permission.Type.WRITE) {
                    readable.add(interval);
                }
                if (permission.getPermType() != Permission.Type.READ) {
                    writable.add(interval);
                }
            }
        }
    }

    Intervals readable() {
        return readable;
    }

    Intervals writable() {
        return writable;
    }
}
