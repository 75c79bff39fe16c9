package io.raftkv.raft.example;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.host.HostConfig;
import io.raftkv.raft.host.RaftHost;
import io.raftkv.raft.node.InMemoryStateMachine;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.node.SystemEnvironment;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.Replica;
import io.raftkv.raft.transport.GrpcTransport;
import io.raftkv.raft.transport.GrpcTransportConfig;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Two counters in one program, each a Raft group of its own. */
record TwoCounters(GrpcTransport transport, RaftHost host, RaftNode<Long> apples, RaftNode<Long> pears) {
    private static final long CLUSTER = 0xC0;
    private static final long GROUP_OF_HOSTS = 1;

    /** One host of the cluster, whose hosts listen at these addresses. */
    static TwoCounters start(long id, InetSocketAddress listen, SortedMap<Long, String> hosts, Path directory) {
        var transport = new GrpcTransport(
                GrpcTransportConfig.of(CLUSTER, GROUP_OF_HOSTS, id, List.of(listen), Map.of()),
                new SimpleMeterRegistry());
        transport.setPeers(hosts);
        var disk = NioDisk.open(directory);
        var shared = new SystemEnvironment("host-" + id, disk, transport).withSharedThreads();
        var host = RaftHost.open(HostConfig.of(CLUSTER, id), shared, disk);
        transport.start();

        var members = new TreeMap<Long, String>(); // here each server has the id of its host
        hosts.keySet().forEach(each -> members.put(each, RaftHost.addressOf(each)));
        var config = RaftNodeConfig.of(CLUSTER, RaftConfig.of(id, Configuration.of(members)));
        return new TwoCounters(
                transport, host, counter(host, new Replica(2, id), config), counter(host, new Replica(3, id), config));
    }

    private static RaftNode<Long> counter(RaftHost host, Replica replica, RaftNodeConfig config) {
        host.create(replica);
        var environment = host.environmentOf(replica);
        var counter = new InMemoryStateMachine<>(environment.disk(), new ReplicatedCounter());
        return RaftNode.start(config, environment, counter, new SimpleMeterRegistry());
    }

    void stop() {
        apples.close();
        pears.close();
        host.close();
        transport.close();
    }
}
