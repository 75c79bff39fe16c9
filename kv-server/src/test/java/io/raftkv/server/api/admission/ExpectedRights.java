package io.raftkv.server.api.admission;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.raftkv.client.proto.etcdserverpb.AlarmRequest;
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
import io.raftkv.client.proto.etcdserverpb.AuthenticateRequest;
import io.raftkv.client.proto.etcdserverpb.ClusterGrpc;
import io.raftkv.client.proto.etcdserverpb.CompactionRequest;
import io.raftkv.client.proto.etcdserverpb.DefragmentRequest;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeRequest;
import io.raftkv.client.proto.etcdserverpb.DowngradeRequest;
import io.raftkv.client.proto.etcdserverpb.HashKVRequest;
import io.raftkv.client.proto.etcdserverpb.HashRequest;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseGrpc;
import io.raftkv.client.proto.etcdserverpb.LeaseKeepAliveRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseLeasesRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseRevokeRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseTimeToLiveRequest;
import io.raftkv.client.proto.etcdserverpb.MaintenanceGrpc;
import io.raftkv.client.proto.etcdserverpb.MemberAddRequest;
import io.raftkv.client.proto.etcdserverpb.MemberListRequest;
import io.raftkv.client.proto.etcdserverpb.MemberPromoteRequest;
import io.raftkv.client.proto.etcdserverpb.MemberRemoveRequest;
import io.raftkv.client.proto.etcdserverpb.MemberUpdateRequest;
import io.raftkv.client.proto.etcdserverpb.MoveLeaderRequest;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RequestOp;
import io.raftkv.client.proto.etcdserverpb.SnapshotRequest;
import io.raftkv.client.proto.etcdserverpb.StatusRequest;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.WatchCreateRequest;
import io.raftkv.client.proto.etcdserverpb.WatchGrpc;
import io.raftkv.client.proto.etcdserverpb.WatchRequest;
import io.raftkv.client.proto.raftkv.AddKeyspaceRequest;
import io.raftkv.client.proto.raftkv.BackupGrpc;
import io.raftkv.client.proto.raftkv.BackupRequest;
import io.raftkv.client.proto.raftkv.DrainMachineRequest;
import io.raftkv.client.proto.raftkv.KeyspaceStatusRequest;
import io.raftkv.client.proto.raftkv.KeyspacesGrpc;
import io.raftkv.client.proto.raftkv.LogRequest;
import io.raftkv.client.proto.raftkv.MoveKeyspaceRequest;
import io.raftkv.client.proto.raftkv.OkToStopRequest;
import io.raftkv.client.proto.raftkv.OpenSessionRequest;
import io.raftkv.client.proto.raftkv.RemoveKeyspaceRequest;
import io.raftkv.client.proto.raftkv.RestoreKeyspaceRequest;
import io.raftkv.client.proto.raftkv.SessionGrpc;
import io.raftkv.client.proto.raftkv.SetKeyspaceRequest;
import io.raftkv.client.proto.raftkv.WhichKeyspaceRequest;
import io.raftkv.client.proto.v3electionpb.CampaignRequest;
import io.raftkv.client.proto.v3electionpb.ElectionGrpc;
import io.raftkv.client.proto.v3electionpb.LeaderKey;
import io.raftkv.client.proto.v3electionpb.LeaderRequest;
import io.raftkv.client.proto.v3electionpb.ProclaimRequest;
import io.raftkv.client.proto.v3electionpb.ResignRequest;
import io.raftkv.client.proto.v3lockpb.LockGrpc;
import io.raftkv.client.proto.v3lockpb.LockRequest;
import io.raftkv.client.proto.v3lockpb.UnlockRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** A request for each call, and who may make it; see {@link CallPermissionsTest} and {@link ChangedRightsIT}. */
final class ExpectedRights {
    static final ByteString KEY = ByteString.copyFromUtf8("k");
    static final long LEASE = 5;
    static final long MEMBER = 1;

    /**
     * A call, and who may make it.
     *
     * @param expected a letter for each column of clients: {@code y} if they may, {@code -} if they are refused
     */
    record Row(MethodDescriptor<?, ?> method, Message request, String expected) {}

    /**
     * The calls of the table that change no data and need no quorum. A member that has missed a change of the
     * permissions answers them from its state before that change.
     */
    static final Set<MethodDescriptor<?, ?>> OF_OWN_STATE = Set.of(
            KeyspacesGrpc.getLocalStatusMethod(),
            BackupGrpc.getSnapshotMethod(),
            BackupGrpc.getLogMethod(),
            ClusterGrpc.getMemberListMethod(),
            MaintenanceGrpc.getStatusMethod(),
            MaintenanceGrpc.getDefragmentMethod(),
            MaintenanceGrpc.getDowngradeMethod(),
            MaintenanceGrpc.getHashMethod(),
            MaintenanceGrpc.getHashKVMethod(),
            MaintenanceGrpc.getSnapshotMethod(),
            WatchGrpc.getWatchMethod());

    private ExpectedRights() {}

    /** The full names of all calls that the API's {@code .proto} files declare. */
    static Set<String> declaredCalls() throws IOException {
        var declaration = Pattern.compile("(?m)^\\s*(package|service|rpc)\\s+([\\w.]+)");
        var calls = new TreeSet<String>();
        try (var files = Files.walk(Path.of("../kv-client/src/main/protobuf"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                var latest = new HashMap<String, String>();
                declaration.matcher(Files.readString(file)).results().forEach(found -> {
                    latest.put(found.group(1), found.group(2));
                    if (found.group(1).equals("rpc")) {
                        calls.add(latest.get("package") + "." + latest.get("service") + "/" + found.group(2));
                    }
                });
            }
        }
        return calls;
    }

    // The requests concern the key k, for which the role has the right, and names that do not exist.
    static List<Row> table() {
        var range = RangeRequest.newBuilder().setKey(KEY);
        var put = PutRequest.newBuilder().setKey(KEY);
        var leader = LeaderKey.newBuilder().setName(KEY).setKey(ByteString.copyFromUtf8("k/1"));
        return List.of(
                // The first five clients, and ROOT. The others have the rights of one of these, see Who.
                new Row(KVGrpc.getRangeMethod(), range.build(), "---y-y"),
                new Row(KVGrpc.getRangeStreamMethod(), range.build(), "---y-y"),
                new Row(KVGrpc.getPutMethod(), put.build(), "---y-y"),
                new Row(
                        KVGrpc.getDeleteRangeMethod(),
                        DeleteRangeRequest.newBuilder().setKey(KEY).build(),
                        "---y-y"),
                new Row(
                        KVGrpc.getTxnMethod(),
                        TxnRequest.newBuilder()
                                .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                                .build(),
                        "---y-y"),
                new Row(KVGrpc.getCompactMethod(), CompactionRequest.getDefaultInstance(), "-----y"),
                new Row(
                        WatchGrpc.getWatchMethod(),
                        WatchRequest.newBuilder()
                                .setCreateRequest(
                                        WatchCreateRequest.newBuilder().setKey(KEY))
                                .build(),
                        "---y-y"),
                new Row(
                        LeaseGrpc.getLeaseGrantMethod(),
                        LeaseGrantRequest.newBuilder().setTTL(100).build(),
                        "--yyyy"),
                new Row(
                        LeaseGrpc.getLeaseKeepAliveMethod(),
                        LeaseKeepAliveRequest.newBuilder().setID(LEASE).build(),
                        "---y-y"),
                new Row(
                        LeaseGrpc.getLeaseTimeToLiveMethod(),
                        LeaseTimeToLiveRequest.newBuilder()
                                .setID(LEASE)
                                .setKeys(true)
                                .build(),
                        "---y-y"),
                new Row(LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance(), "---y-y"),
                new Row(
                        LeaseGrpc.getLeaseRevokeMethod(),
                        LeaseRevokeRequest.newBuilder().setID(LEASE).build(),
                        "---y-y"),
                new Row(KeyspacesGrpc.getWhichMethod(), WhichKeyspaceRequest.getDefaultInstance(), "yyyyyy"),
                new Row(KeyspacesGrpc.getAddMethod(), AddKeyspaceRequest.getDefaultInstance(), "-----y"),
                new Row(KeyspacesGrpc.getAddWithAuthMethod(), SetKeyspaceRequest.getDefaultInstance(), "-----y"),
                new Row(KeyspacesGrpc.getSetMethod(), SetKeyspaceRequest.getDefaultInstance(), "-----y"),
                new Row(KeyspacesGrpc.getRemoveMethod(), RemoveKeyspaceRequest.getDefaultInstance(), "-----y"),
                new Row(KeyspacesGrpc.getMoveMethod(), MoveKeyspaceRequest.getDefaultInstance(), "-----y"),
                new Row(KeyspacesGrpc.getDrainMethod(), DrainMachineRequest.getDefaultInstance(), "-----y"),
                new Row(KeyspacesGrpc.getStatusMethod(), KeyspaceStatusRequest.getDefaultInstance(), "-----y"),
                new Row(KeyspacesGrpc.getLocalStatusMethod(), KeyspaceStatusRequest.getDefaultInstance(), "-----y"),
                new Row(KeyspacesGrpc.getOkToStopMethod(), OkToStopRequest.getDefaultInstance(), "-----y"),
                new Row(KeyspacesGrpc.getRestoreMethod(), RestoreKeyspaceRequest.getDefaultInstance(), "-----y"),
                new Row(BackupGrpc.getSnapshotMethod(), BackupRequest.getDefaultInstance(), "-----y"),
                new Row(BackupGrpc.getLogMethod(), LogRequest.getDefaultInstance(), "-----y"),
                new Row(SessionGrpc.getOpenMethod(), OpenSessionRequest.getDefaultInstance(), "--yyyy"),
                new Row(
                        LockGrpc.getLockMethod(),
                        LockRequest.newBuilder().setName(KEY).setLease(LEASE).build(),
                        "---y-y"),
                new Row(
                        LockGrpc.getUnlockMethod(),
                        UnlockRequest.newBuilder().setKey(KEY).build(),
                        "---y-y"),
                new Row(
                        ElectionGrpc.getCampaignMethod(),
                        CampaignRequest.newBuilder()
                                .setName(KEY)
                                .setLease(LEASE)
                                .build(),
                        "---y-y"),
                new Row(
                        ElectionGrpc.getProclaimMethod(),
                        ProclaimRequest.newBuilder().setLeader(leader).build(),
                        "---y-y"),
                new Row(
                        ElectionGrpc.getLeaderMethod(),
                        LeaderRequest.newBuilder().setName(KEY).build(),
                        "---y-y"),
                new Row(
                        ElectionGrpc.getObserveMethod(),
                        LeaderRequest.newBuilder().setName(KEY).build(),
                        "---y-y"),
                new Row(
                        ElectionGrpc.getResignMethod(),
                        ResignRequest.newBuilder().setLeader(leader).build(),
                        "---y-y"),
                new Row(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance(), "--yyyy"),
                new Row(ClusterGrpc.getMemberAddMethod(), MemberAddRequest.getDefaultInstance(), "-----y"),
                new Row(
                        ClusterGrpc.getMemberRemoveMethod(),
                        MemberRemoveRequest.newBuilder().setID(MEMBER).build(),
                        "-----y"),
                new Row(
                        ClusterGrpc.getMemberUpdateMethod(),
                        MemberUpdateRequest.newBuilder().setID(MEMBER).build(),
                        "-----y"),
                new Row(
                        ClusterGrpc.getMemberPromoteMethod(),
                        MemberPromoteRequest.newBuilder().setID(MEMBER).build(),
                        "-----y"),
                new Row(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), "--yyyy"),
                new Row(MaintenanceGrpc.getAlarmMethod(), AlarmRequest.getDefaultInstance(), "--yyyy"),
                new Row(
                        MaintenanceGrpc.getAlarmMethod(),
                        AlarmRequest.newBuilder()
                                .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                                .build(),
                        "-----y"),
                new Row(MaintenanceGrpc.getDefragmentMethod(), DefragmentRequest.getDefaultInstance(), "-----y"),
                new Row(MaintenanceGrpc.getHashMethod(), HashRequest.getDefaultInstance(), "-----y"),
                new Row(MaintenanceGrpc.getHashKVMethod(), HashKVRequest.getDefaultInstance(), "-----y"),
                new Row(MaintenanceGrpc.getSnapshotMethod(), SnapshotRequest.getDefaultInstance(), "-----y"),
                new Row(MaintenanceGrpc.getMoveLeaderMethod(), MoveLeaderRequest.getDefaultInstance(), "-----y"),
                new Row(MaintenanceGrpc.getDowngradeMethod(), DowngradeRequest.getDefaultInstance(), "-----y"),
                new Row(AuthGrpc.getAuthStatusMethod(), AuthStatusRequest.getDefaultInstance(), "yyyyyy"),
                new Row(AuthGrpc.getAuthenticateMethod(), AuthenticateRequest.getDefaultInstance(), "yyyyyy"),
                new Row(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance(), "-----y"),
                new Row(
                        AuthGrpc.getUserGetMethod(),
                        AuthUserGetRequest.newBuilder().setName("with").build(),
                        "---y-y"),
                new Row(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance(), "-----y"),
                new Row(AuthGrpc.getUserAddMethod(), AuthUserAddRequest.getDefaultInstance(), "-----y"),
                new Row(AuthGrpc.getUserDeleteMethod(), AuthUserDeleteRequest.getDefaultInstance(), "-----y"),
                new Row(
                        AuthGrpc.getUserChangePasswordMethod(),
                        AuthUserChangePasswordRequest.getDefaultInstance(),
                        "-----y"),
                new Row(AuthGrpc.getUserGrantRoleMethod(), AuthUserGrantRoleRequest.getDefaultInstance(), "-----y"),
                new Row(AuthGrpc.getUserRevokeRoleMethod(), AuthUserRevokeRoleRequest.getDefaultInstance(), "-----y"),
                new Row(
                        AuthGrpc.getRoleGetMethod(),
                        AuthRoleGetRequest.newBuilder().setRole("role").build(),
                        "---y-y"),
                new Row(AuthGrpc.getRoleListMethod(), AuthRoleListRequest.getDefaultInstance(), "-----y"),
                new Row(AuthGrpc.getRoleAddMethod(), AuthRoleAddRequest.getDefaultInstance(), "-----y"),
                new Row(AuthGrpc.getRoleDeleteMethod(), AuthRoleDeleteRequest.getDefaultInstance(), "-----y"),
                new Row(
                        AuthGrpc.getRoleGrantPermissionMethod(),
                        AuthRoleGrantPermissionRequest.getDefaultInstance(),
                        "-----y"),
                new Row(
                        AuthGrpc.getRoleRevokePermissionMethod(),
                        AuthRoleRevokePermissionRequest.getDefaultInstance(),
                        "-----y"),
                new Row(HealthGrpc.getCheckMethod(), HealthCheckRequest.getDefaultInstance(), "yyyyyy"),
                new Row(HealthGrpc.getWatchMethod(), HealthCheckRequest.getDefaultInstance(), "yyyyyy"),
                new Row(
                        ServerReflectionGrpc.getServerReflectionInfoMethod(),
                        ServerReflectionRequest.getDefaultInstance(),
                        "yyyyyy"),
                // The last one: afterwards everybody may do everything.
                new Row(AuthGrpc.getAuthDisableMethod(), AuthDisableRequest.getDefaultInstance(), "-----y"));
    }
}
