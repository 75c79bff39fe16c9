package io.raftkv.raft.service;

import io.grpc.BindableService;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.internal.node.StateRunner;
import io.raftkv.raft.internal.storage.FileTrouble;
import io.raftkv.raft.internal.storage.MarkerFile;
import io.raftkv.raft.internal.transport.Addresses;
import io.raftkv.raft.internal.transport.PeerChannels;
import io.raftkv.raft.node.RaftListener;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.node.StateMachine;
import io.raftkv.raft.node.StoredStateMachine;
import io.raftkv.raft.node.SystemEnvironment;
import io.raftkv.raft.session.ClientSessions;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.raft.transport.GrpcTransportConfig;
import io.raftkv.raft.transport.PeerSecurity;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The settings that {@link RaftServer.Builder} collects, and how a node is put together from them. For one thread. */
final class ServerAssembly {
    private static final Logger LOG = LoggerFactory.getLogger(RaftServer.class);
    private static final long GROUP = 1;

    final Identity identity;
    final String address;
    final Path directory;
    final List<RaftListener> listeners = new ArrayList<>();
    final List<Leadership.Job> jobs = new ArrayList<>();
    final Set<Long> abandoned = new HashSet<>();
    final Set<String> skipped = new HashSet<>();
    InetSocketAddress listenAddress;

    /** The addresses through which a new server joins. */
    List<String> contacts = List.of();

    PeerSecurity security = new PeerSecurity.Plaintext();
    boolean servesClients;
    boolean silencesIfStateDiffers;

    /** Null for the default. */
    @Nullable
    Duration comparisonInterval;

    /** An empty one records nothing. */
    MeterRegistry registry = new CompositeMeterRegistry();

    Function<RaftConfig, RaftConfig> raft = Function.identity();
    Function<RaftNodeConfig, RaftNodeConfig> node = Function.identity();
    Function<GrpcTransportConfig, GrpcTransportConfig> transport = Function.identity();

    private final Set<MeterRegistry> registries = new LinkedHashSet<>();

    /** The settings that were given and have only one value, by their names. */
    private final Map<String, Object> given = new HashMap<>();

    ServerAssembly(Identity identity, String address, Path directory) {
        this.identity = identity;
        this.address = address;
        this.directory = Objects.requireNonNull(directory, "directory");
        this.listenAddress = Addresses.parse(address).getFirst();
    }

    /** Returns the new value of a setting. Replacing another is no error, because a program may override its own defaults. */
    <T> T replacing(String setting, T value) {
        Object former = given.put(setting, Objects.requireNonNull(value, setting));
        if (former != null && !former.equals(value)) {
            LOG.warn("a setting of the server was given twice, and only the later one counts setting=\"{}\"", setting);
        }
        return value;
    }

    void addRegistry(MeterRegistry added) {
        registries.add(Objects.requireNonNull(added, "meters"));
        registry = registries.size() == 1
                ? added
                : new CompositeMeterRegistry(added.config().clock(), registries);
    }

    RaftNodeConfig nodeConfig() {
        return node.apply(RaftNodeConfig.of(
                identity.clusterId(), raft.apply(RaftConfig.of(identity.serverId(), Configuration.NONE))));
    }

    ClusterCreation creation() {
        return new ClusterCreation(
                identity, address, directory, NioDisk.open(directory), network(List.of()), contacts, abandoned);
    }

    /** Checks a new server first. Once its node has started, the directory belongs to its ids, even if they are wrong. */
    private Disk openDisk(IntConsumer checkVersion) {
        if (contacts.isEmpty()) {
            throw new IllegalStateException("the server knows no cluster; call join first");
        }
        var disk = NioDisk.open(directory);
        requireUnused(disk);
        MarkerFile.INCOMPLETE.requireAbsent(disk);
        if (Identity.of(disk).isEmpty()) {
            checkVersion.accept(join().check());
        }
        return disk;
    }

    /** The state is opened before the node locks the directory, and tidies it up. */
    private static void requireUnused(Disk disk) {
        try {
            if (Identity.of(disk).isPresent()) {
                disk.lock().close();
            }
        } catch (StorageException inUse) {
            throw inUse;
        } catch (Exception e) {
            throw new StorageException(
                    "data directory " + disk.describe() + " cannot be locked: " + FileTrouble.reason(e), e);
        }
    }

    /** Runs a step of the start. If it fails, closes what an earlier step has opened. */
    static <T> T orClose(AutoCloseable opened, Supplier<T> step) {
        try {
            return step.get();
        } catch (RuntimeException | Error e) {
            try {
                opened.close();
            } catch (Exception alsoFailed) {
                e.addSuppressed(alsoFailed);
            }
            throw e;
        }
    }

    /** See {@link RaftServer.Builder#start}. */
    RaftServer startServer(ClientSessions state) {
        var config = nodeConfig();
        // A contact may be behind, so only the leader's snapshot can show that the program is too new.
        Disk disk = openDisk(version -> StateRunner.requireSupported(version, 1, state.maxVersion()));
        var machine = StoredStateMachine.of(disk, state);
        return orClose(machine::close, () -> {
            var service = new ClientService(config.clusterId(), registry);
            var channels = new PeerChannels(network(List.of()).security());
            var peers = new StatePeers(identity, channels);
            var states = new StateService(identity, machine, state);
            var comparison = new StateComparison(peers, states, machine, registry);
            restoreSilence(disk, machine);
            PoisonEntries.skip(skipped, machine, peers, contacts);
            var started = startNode(config, disk, machine, channels, service, List.of(states));
            var server = orClose(started, () -> new RaftServer(config, started, machine, comparison, registry));
            return orClose(server, () -> {
                if (comparisonInterval == null || comparisonInterval.isPositive()) {
                    comparison.repeat(started, comparisonInterval);
                }
                states.serve(started);
                comparison.compareIfSilenced(started);
                if (StateRunner.of(machine).version() < state.maxVersion()) {
                    started.addListener(
                            RaftListener.whileLeader(new ApplicationUpgrade(started, StateRunner.of(machine), peers)));
                }
                jobs.forEach(job -> started.addListener(ServerLeadership.listener(server, job)));
                service.serve(started, server);
                listenAndJoin(started);
                return server;
            });
        });
    }

    private void restoreSilence(Disk disk, StoredStateMachine<?> machine) {
        if (silencesIfStateDiffers) {
            machine.forbidRepair();
        }
        machine.setDiverged(MarkerFile.DIVERGED.isSet(disk));
    }

    /** See {@link RaftServer.Builder#startNode}. */
    <R> RaftNode<R> startNode(Function<Disk, StateMachine<R>> stateMachine) {
        if (!skipped.isEmpty()) {
            throw new IllegalStateException(
                    "skipEntry needs a server; use start, or let the state machine ignore the entry");
        }
        if (!jobs.isEmpty()) {
            throw new IllegalStateException(
                    "whileLeader needs a server; use start, or listener(RaftListener.whileLeader(...))");
        }
        var config = nodeConfig();
        Disk disk = openDisk(version -> {});
        var service = new ClientService(config.clusterId(), registry);
        StateMachine<R> machine = stateMachine.apply(disk);
        AutoCloseable opened = switch (machine) {
            case StoredStateMachine<R> stored -> stored::close;
            case AutoCloseable own -> own;
            default -> () -> {};
        };
        return orClose(opened, () -> {
            var channels = new PeerChannels(network(List.of()).security());
            RaftNode<R> started = startNode(config, disk, machine, channels, service, List.of());
            return orClose(started, () -> {
                service.serve(started, null);
                listenAndJoin(started);
                return started;
            });
        });
    }

    private <R> RaftNode<R> startNode(
            RaftNodeConfig config,
            Disk disk,
            StateMachine<R> machine,
            PeerChannels channels,
            ClientService clients,
            List<BindableService> forPeers) {
        var services = new ArrayList<>(forPeers);
        if (servesClients) {
            services.add(clients.limited());
        }
        var peers = channels.newTransport(network(services), registry);
        var environment = new SystemEnvironment("raft-" + identity.serverId(), disk, peers);
        RaftNode<R> started = orClose(peers, () -> RaftNode.start(config, environment, machine, registry));
        started.completeOn(Thread::startVirtualThread);
        return started;
    }

    private void listenAndJoin(RaftNode<?> started) {
        listeners.forEach(started::addListener);
        if (started.status().configuration().equals(Configuration.NONE)) {
            join().add();
        }
    }

    private ClusterJoin join() {
        return new ClusterJoin(identity, address, contacts, network(List.of()).security());
    }

    private GrpcTransportConfig network(List<BindableService> services) {
        var listen = listenAddress.isUnresolved()
                ? new InetSocketAddress(listenAddress.getHostString(), listenAddress.getPort())
                : listenAddress;
        var changed = transport.apply(
                GrpcTransportConfig.of(identity.clusterId(), GROUP, identity.serverId(), List.of(listen), Map.of())
                        .withSecurity(security)
                        .withServices(services));
        // A program that sets services of its own does not mean to remove those of the library.
        return changed.withServices(Stream.concat(services.stream(), changed.services().stream())
                .distinct()
                .toList());
    }
}
