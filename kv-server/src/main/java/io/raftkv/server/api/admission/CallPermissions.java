package io.raftkv.server.api.admission;

import io.grpc.ServerServiceDefinition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The permissions that each call needs if authentication is enabled. This is the only list of permissions for calls. A server
 * with a call that is not in it does not start, so nobody can forget the permissions of a new call.
 */
public enum CallPermissions {
    /** Everybody may make the call. */
    NOTHING(
            "etcdserverpb.Auth/AuthStatus",
            "etcdserverpb.Auth/Authenticate",
            "grpc.health.v1.Health/Check",
            "grpc.health.v1.Health/Watch",
            "grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
            "raftkv.Keyspaces/Which"),

    /** Any user may make the call. It needs no quorum, so the user is checked against this member's local state. */
    USER("etcdserverpb.Cluster/MemberList", "etcdserverpb.Maintenance/Status"),

    /**
     * The call needs a user, with the permissions for the keys, the alarm, the role or the user that it concerns. They are
     * checked when the request is applied or read, see {@link io.raftkv.server.permissions.Access}.
     */
    OF_REQUEST(
            "etcdserverpb.Auth/RoleGet",
            "etcdserverpb.Auth/UserGet",
            "etcdserverpb.KV/DeleteRange",
            "etcdserverpb.KV/Put",
            "etcdserverpb.KV/Range",
            "etcdserverpb.KV/RangeStream",
            "etcdserverpb.KV/Txn",
            "etcdserverpb.Lease/LeaseGrant",
            "etcdserverpb.Lease/LeaseKeepAlive",
            "etcdserverpb.Lease/LeaseLeases",
            "etcdserverpb.Lease/LeaseRevoke",
            "etcdserverpb.Lease/LeaseTimeToLive",
            "etcdserverpb.Maintenance/Alarm",
            "raftkv.client.Session/Open",
            "v3electionpb.Election/Campaign",
            "v3electionpb.Election/Leader",
            "v3electionpb.Election/Observe",
            "v3electionpb.Election/Proclaim",
            "v3electionpb.Election/Resign",
            "v3lockpb.Lock/Lock",
            "v3lockpb.Lock/Unlock"),

    /**
     * Each watch needs permission to read its keys. Everybody may open the stream, because clients expect that a watch is
     * refused, and not the stream.
     */
    OF_EACH_WATCH("etcdserverpb.Watch/Watch"),

    /**
     * Only the role root may make the call. It changes no data, and an operator needs it most without a quorum, so the
     * permissions are checked against this member's local state.
     */
    ROOT(
            "etcdserverpb.Maintenance/Defragment",
            "etcdserverpb.Maintenance/Downgrade",
            "etcdserverpb.Maintenance/Hash",
            "etcdserverpb.Maintenance/HashKV",
            "etcdserverpb.Maintenance/Snapshot",
            "raftkv.Backup/Log",
            "raftkv.Backup/Snapshot",
            "raftkv.Keyspaces/LocalStatus"),

    /**
     * Only the role root may make the call, according to the latest permissions: this member first applies everything that was
     * committed before the call. A request that goes through the log is checked again when it is applied.
     */
    ROOT_BY_LATEST_PERMISSIONS(
            "etcdserverpb.Auth/AuthDisable",
            "etcdserverpb.Auth/AuthEnable",
            "etcdserverpb.Auth/RoleAdd",
            "etcdserverpb.Auth/RoleDelete",
            "etcdserverpb.Auth/RoleGrantPermission",
            "etcdserverpb.Auth/RoleList",
            "etcdserverpb.Auth/RoleRevokePermission",
            "etcdserverpb.Auth/UserAdd",
            "etcdserverpb.Auth/UserChangePassword",
            "etcdserverpb.Auth/UserDelete",
            "etcdserverpb.Auth/UserGrantRole",
            "etcdserverpb.Auth/UserList",
            "etcdserverpb.Auth/UserRevokeRole",
            "etcdserverpb.Cluster/MemberAdd",
            "etcdserverpb.Cluster/MemberPromote",
            "etcdserverpb.Cluster/MemberRemove",
            "etcdserverpb.Cluster/MemberUpdate",
            "etcdserverpb.KV/Compact",
            "etcdserverpb.Maintenance/MoveLeader",
            "raftkv.Keyspaces/Add",
            "raftkv.Keyspaces/AddWithAuth",
            "raftkv.Keyspaces/Drain",
            "raftkv.Keyspaces/Move",
            "raftkv.Keyspaces/OkToStop",
            "raftkv.Keyspaces/Remove",
            "raftkv.Keyspaces/Restore",
            "raftkv.Keyspaces/Set",
            "raftkv.Keyspaces/Status");

    private static final Map<String, CallPermissions> ALL = new HashMap<>();

    static {
        for (CallPermissions permissions : values()) {
            for (String call : permissions.calls) {
                if (ALL.put(call, permissions) != null) {
                    throw new IllegalStateException(call + " is listed twice");
                }
            }
        }
    }

    @SuppressWarnings("ImmutableEnumChecker") // List.of creates only immutable lists
    private final List<String> calls;

    CallPermissions(String... calls) {
        this.calls = List.of(calls);
    }

    /**
     * The permissions for a call.
     *
     * @param call its service and method, as in gRPC's path
     */
    static CallPermissions of(String call) {
        var permissions = ALL.get(call);
        if (permissions == null) {
            throw new IllegalStateException(
                    "the permissions for the call " + call + " are not known: add it to CallPermissions");
        }
        return permissions;
    }

    /** The calls with these permissions. */
    List<String> calls() {
        return calls;
    }

    /** Fails if a call of these services is not listed. */
    public static void requireFor(List<ServerServiceDefinition> services) {
        services.forEach(service -> service.getMethods()
                .forEach(method -> of(method.getMethodDescriptor().getFullMethodName())));
    }
}
