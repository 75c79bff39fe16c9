package io.raftkv.server.api.json;

import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The methods that can be called with JSON, by path. Thread-safe. */
public final class JsonMethods {

    /** All paths begin like one of these. The second one is that of etcd 3.3, which older clients still use. */
    private static final List<String> PREFIXES = List.of("/v3/", "/v3beta/");

    /** Each line has a gRPC service, a method, and its paths after one of the {@link #PREFIXES}. */
    static final String PATHS = """
            etcdserverpb.KV           Range                kv/range
            etcdserverpb.KV           Put                  kv/put
            etcdserverpb.KV           DeleteRange          kv/deleterange
            etcdserverpb.KV           Txn                  kv/txn
            etcdserverpb.KV           Compact              kv/compaction
            etcdserverpb.Watch        Watch                watch
            etcdserverpb.Lease        LeaseGrant           lease/grant
            etcdserverpb.Lease        LeaseRevoke          lease/revoke kv/lease/revoke
            etcdserverpb.Lease        LeaseKeepAlive       lease/keepalive
            etcdserverpb.Lease        LeaseTimeToLive      lease/timetolive kv/lease/timetolive
            etcdserverpb.Lease        LeaseLeases          lease/leases kv/lease/leases
            etcdserverpb.Cluster      MemberAdd            cluster/member/add
            etcdserverpb.Cluster      MemberRemove         cluster/member/remove
            etcdserverpb.Cluster      MemberUpdate         cluster/member/update
            etcdserverpb.Cluster      MemberList           cluster/member/list
            etcdserverpb.Cluster      MemberPromote        cluster/member/promote
            etcdserverpb.Maintenance  Alarm                maintenance/alarm
            etcdserverpb.Maintenance  Status               maintenance/status
            etcdserverpb.Maintenance  Defragment           maintenance/defragment
            etcdserverpb.Maintenance  Hash                 maintenance/hash
            etcdserverpb.Maintenance  HashKV               maintenance/hashkv
            etcdserverpb.Maintenance  Snapshot             maintenance/snapshot
            etcdserverpb.Maintenance  MoveLeader           maintenance/transfer-leadership
            etcdserverpb.Maintenance  Downgrade            maintenance/downgrade
            etcdserverpb.Auth         AuthEnable           auth/enable
            etcdserverpb.Auth         AuthDisable          auth/disable
            etcdserverpb.Auth         AuthStatus           auth/status
            etcdserverpb.Auth         Authenticate         auth/authenticate
            etcdserverpb.Auth         UserAdd              auth/user/add
            etcdserverpb.Auth         UserGet              auth/user/get
            etcdserverpb.Auth         UserList             auth/user/list
            etcdserverpb.Auth         UserDelete           auth/user/delete
            etcdserverpb.Auth         UserChangePassword   auth/user/changepw
            etcdserverpb.Auth         UserGrantRole        auth/user/grant
            etcdserverpb.Auth         UserRevokeRole       auth/user/revoke
            etcdserverpb.Auth         RoleAdd              auth/role/add
            etcdserverpb.Auth         RoleGet              auth/role/get
            etcdserverpb.Auth         RoleList             auth/role/list
            etcdserverpb.Auth         RoleDelete           auth/role/delete
            etcdserverpb.Auth         RoleGrantPermission  auth/role/grant
            etcdserverpb.Auth         RoleRevokePermission auth/role/revoke
            v3lockpb.Lock             Lock                 lock/lock
            v3lockpb.Lock             Unlock               lock/unlock
            v3electionpb.Election     Campaign             election/campaign
            v3electionpb.Election     Proclaim             election/proclaim
            v3electionpb.Election     Leader               election/leader
            v3electionpb.Election     Observe              election/observe
            v3electionpb.Election     Resign               election/resign
            """;

    private final Map<String, String> nameByPath = new HashMap<>();
    private final Map<String, ServerMethodDefinition<?, ?>> methodByName = new HashMap<>();

    /** Makes the methods of these services available, with their interceptors. */
    public JsonMethods(Collection<ServerServiceDefinition> services) {
        for (var service : services) {
            for (var method : service.getMethods()) {
                methodByName.put(method.getMethodDescriptor().getFullMethodName(), method);
            }
        }
        PATHS.lines().map(line -> line.split(" +")).forEach(words -> {
            for (int i = 2; i < words.length; i++) {
                for (String prefix : PREFIXES) {
                    nameByPath.put(prefix + words[i], words[0] + "/" + words[1]);
                }
            }
        });
    }

    /** Whether this URI has the prefix of the JSON interface, even if it names no method. */
    static boolean areAt(String uri) {
        return PREFIXES.stream().anyMatch(uri::startsWith);
    }

    /** The full name of the gRPC method at this path, or null. */
    @Nullable
    String nameAt(String path) {
        return nameByPath.get(path);
    }

    /** The method with this full name, or null if the server does not have it. */
    @Nullable
    ServerMethodDefinition<?, ?> named(String name) {
        return methodByName.get(name);
    }
}
