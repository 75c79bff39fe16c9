package io.raftkv.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.StatusRequest;
import io.raftkv.client.proto.etcdserverpb.StatusResponse;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.Simulation;
import io.raftkv.raft.sim.Trace;
import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.mvcc.RequestChecker;
import io.raftkv.server.state.KvResult;
import io.raftkv.server.state.KvStateMachine;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.store.memory.MemoryStore;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MaintenanceServiceTest {
    @Test
    void statusOfAMemberWithAFullDiskNamesItsLagAndTheReason() {
        var simulation = new Simulation(1);
        var stores = new HashMap<Long, MvccStore>();
        var cluster = new SimulatedCluster<KvResult>(simulation, 3, new Trace(0), (server, disk) -> {
            var store = stores.computeIfAbsent(server, id -> new MvccStore(new MemoryStore()));
            return new KvStateMachine(store, simulation.random("snapshots"));
        });
        simulation.runFor(Duration.ofSeconds(5));
        long leader = cluster.leaders().getFirst();
        long full = leader % 3 + 1;
        cluster.disk(full).leaveRoomFor(0);
        simulation.runFor(Duration.ofSeconds(2));
        var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
        for (int i = 0; i < 3; i++) {
            requests(cluster.node(leader), stores.get(leader)).put(put);
        }
        simulation.runFor(Duration.ofSeconds(12));

        assertThat(errors(cluster.node(leader), stores.get(leader))).isEmpty();
        assertThat(errors(cluster.node(full), stores.get(full)))
                .contains("3 entries behind the leader")
                .anyMatch(error -> error.startsWith("ALARM NOSPACE: "));
    }

    private static ReplicatedStore requests(RaftNode<KvResult> node, MvccStore store) {
        return new ReplicatedStore(node, store, new RequestChecker(128), 4_096, Runnable::run);
    }

    private static List<String> errors(RaftNode<KvResult> node, MvccStore store) {
        var call = new TestCall<StatusResponse>();
        new MaintenanceService(node, store, requests(node, store), null, null, Map::of, new SimpleMeterRegistry())
                .status(StatusRequest.getDefaultInstance(), call);
        return call.responses().getFirst().getErrorsList();
    }
}
