package io.raftkv.raft.service;

import io.grpc.BindableService;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.node.RaftListener;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.node.StateMachine;
import io.raftkv.raft.node.SystemEnvironment;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.MarkerFile;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.RaftStorage;
import io.raftkv.raft.transport.Addresses;
import io.raftkv.raft.transport.GrpcTransport;
import io.raftkv.raft.transport.GrpcTransportConfig;
import io.raftkv.raft.transport.PeerSecurity;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/** The settings that {@link RaftServer.Builder} collects, and how a node is put together from them. For one thread. */
final class ServerAssembly {
    private static final long GROUP = 1;

    final Identity identity;
    final String address;
    final Path directory;
    final List<RaftListener> listeners = new ArrayList<>();
    final Set<Long> abandoned = new HashSet<>();
    InetSocketAddress listenAddress;

    /** The initial members, for a bootstrap. */
    Configuration members = Configuration.NONE;

    /** The addresses through which a new server joins. */
    List<String> contacts = List.of();

    PeerSecurity security = new PeerSecurity.Plaintext();
    boolean servesClients;
    Duration comparisonInterval = Duration.ofMinutes(1);

    /** An empty one records nothing. */
    MeterRegistry registry = new CompositeMeterRegistry();

    UnaryOperator<RaftConfig> raft = UnaryOperator.identity();
    UnaryOperator<RaftNodeConfig> node = UnaryOperator.identity();
    UnaryOperator<GrpcTransportConfig> transport = UnaryOperator.identity();

    ServerAssembly(Identity identity, String address, Path directory) {
        this.identity = identity;
        this.address = address;
        this.directory = directory;
        this.listenAddress = Addresses.parse(address).getFirst();
    }

    RaftNodeConfig nodeConfig() {
        return node.apply(
                RaftNodeConfig.of(identity.clusterId(), raft.apply(RaftConfig.of(identity.serverId(), members))));
    }

    ClusterCreation creation() {
        var known = contacts.isEmpty() ? members.addresses().values() : contacts;
        return new ClusterCreation(identity, address, NioDisk.open(directory), network(List.of()), known, abandoned);
    }

    /** Checks a new server first. Once its node has started, the directory belongs to its ids and members, even if they are wrong. */
    Disk openDisk() {
        if (members.equals(Configuration.NONE) && contacts.isEmpty()) {
            throw new IllegalStateException("the server knows no cluster; call bootstrap or join first");
        }
        var disk = NioDisk.open(directory);
        MarkerFile.INCOMPLETE.requireAbsent(disk);
        if (contacts.isEmpty() && !hasTakenPart(disk)) {
            creation().checkBootstrap(members);
        } else if (Identity.of(disk).isEmpty()) {
            join().check();
        }
        return disk;
    }

    /** A first start that was interrupted, or waited in vain, leaves an identity, too. */
    private static boolean hasTakenPart(Disk disk) {
        return Identity.of(disk)
                .filter(owner -> RaftStorage.hasTakenPart(disk, owner))
                .isPresent();
    }

    <R> RaftNode<R> startNode(
            RaftNodeConfig config,
            Disk disk,
            StateMachine<R> machine,
            ClientService clients,
            List<BindableService> forPeers) {
        var services = new ArrayList<>(forPeers);
        if (servesClients) {
            services.add(clients.limited());
        }
        var environment = new SystemEnvironment(
                "raft-" + identity.serverId(), disk, new GrpcTransport(network(services), registry));
        RaftNode<R> started = RaftNode.start(config, environment, machine, registry);
        started.completeOn(Thread::startVirtualThread);
        listeners.forEach(started::addListener);
        return started;
    }

    /** Closes the node if it cannot join. */
    void joinIfNew(RaftNode<?> started) {
        if (contacts.isEmpty() || !started.status().configuration().equals(Configuration.NONE)) {
            return;
        }
        try {
            join().add();
        } catch (RuntimeException e) {
            started.close();
            throw e;
        }
    }

    private ClusterJoin join() {
        return new ClusterJoin(identity, address, contacts, security);
    }

    GrpcTransportConfig network(List<BindableService> services) {
        var listen = listenAddress.isUnresolved()
                ? new InetSocketAddress(listenAddress.getHostString(), listenAddress.getPort())
                : listenAddress;
        return transport.apply(
                GrpcTransportConfig.of(identity.clusterId(), GROUP, identity.serverId(), List.of(listen), Map.of())
                        .withSecurity(security)
                        .withServices(services));
    }
}
