package io.raftkv.raft.service;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.raftkv.common.Payloads;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.core.MembershipChange.Step;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.node.InMemoryStateMachine;
import io.raftkv.raft.node.InMemoryStateMachine.State;
import io.raftkv.raft.node.Queryable;
import io.raftkv.raft.node.RaftListener;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.node.RecoverCluster;
import io.raftkv.raft.node.StateMachine;
import io.raftkv.raft.node.Survivor;
import io.raftkv.raft.node.SystemEnvironment;
import io.raftkv.raft.session.ClientSessions;
import io.raftkv.raft.session.Retries;
import io.raftkv.raft.session.Session;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.raft.transport.Addresses;
import io.raftkv.raft.transport.GrpcTransport;
import io.raftkv.raft.transport.GrpcTransportConfig;
import io.raftkv.raft.transport.ListenException;
import io.raftkv.raft.transport.PeerSecurity;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One server of a replicated service: a {@link RaftNode} on a real disk and network, whose commands count exactly once.
 *
 * <pre>{@code
 * var server = RaftServer.builder(CLUSTER, 1, "10.0.0.1:2380", Path.of("data"))
 *         .bootstrap("10.0.0.1:2380", "10.0.0.2:2380", "10.0.0.3:2380")
 *         .start(new Counter());
 * }</pre>
 *
 * <p>Any thread may call any method. Virtual threads complete the futures, so dependent actions may block.
 */
public final class RaftServer implements AutoCloseable {
    private static final long GROUP = 1;

    private final RaftNode<ByteBuffer> node;
    private final ClientSessions state;
    private final Session session;

    private RaftServer(RaftNode<ByteBuffer> node, ClientSessions state) {
        this.node = node;
        this.state = state;
        this.session = new Session(node);
    }

    /**
     * Begins to describe a server.
     *
     * @param clusterId any number that all servers of the cluster share; servers, clients and data of others are refused
     * @param id of this server, not 0, and never used before in this cluster
     * @param address {@code host:port}, at which the other servers and the clients reach this one
     * @param directory for its data; it must survive restarts
     * @throws IllegalArgumentException if the address is invalid
     */
    public static Builder builder(long clusterId, long id, String address, Path directory) {
        return new Builder(new Identity(clusterId, id), address, directory);
    }

    /** Applies a command exactly once, with the contract of {@link Session#propose(ByteBuffer)}. */
    public CompletableFuture<ByteBuffer> propose(ByteBuffer command) {
        return session.propose(command);
    }

    /** Asks the state, which must be {@link Queryable}, with the contract of {@link RaftNode#query}. */
    public CompletableFuture<ByteBuffer> query(ByteBuffer question) {
        ByteBuffer own = Payloads.copyOf(question);
        return node.query(() -> state.query(own));
    }

    /** The node, for its status, its listeners, its failure and changes of members. */
    public RaftNode<ByteBuffer> node() {
        return node;
    }

    /** Closes the node. It stays a member, and may be started again. */
    @Override
    public void close() {
        node.close();
    }

    /** The settings of a server. Call {@link #bootstrap} or {@link #join}, and then {@link #start}. For one thread. */
    public static final class Builder {
        private final Identity identity;
        private final String address;
        private final Path directory;
        private final List<RaftListener> listeners = new ArrayList<>();
        private InetSocketAddress listenAddress;
        private Configuration members = Configuration.NONE;
        private List<String> contacts = List.of();
        private PeerSecurity security = new PeerSecurity.Plaintext();
        private boolean servesClients;
        private @Nullable MeterRegistry registry;
        private UnaryOperator<RaftConfig> raft = UnaryOperator.identity();
        private UnaryOperator<RaftNodeConfig> node = UnaryOperator.identity();
        private UnaryOperator<GrpcTransportConfig> transport = UnaryOperator.identity();

        private Builder(Identity identity, String address, Path directory) {
            this.identity = identity;
            this.address = address;
            this.directory = directory;
            this.listenAddress = Addresses.parse(address).getFirst();
        }

        /** Like {@link #bootstrap(Map)}, for servers with the ids 1, 2, 3 and so on. */
        public Builder bootstrap(String... addresses) {
            var byId = new TreeMap<Long, String>();
            for (String next : addresses) {
                byId.put(byId.size() + 1L, next);
            }
            return bootstrap(byId);
        }

        /**
         * Forms a new cluster with these servers, each of which must be given the same list. A server that has data uses
         * the members in its log. One without data that is alone in the list first listens for 2 s, and refuses to start if
         * a member of its cluster connects.
         *
         * @param addresses by id, including this server
         * @throws IllegalArgumentException if an address is invalid, or this server is not in the list with its address
         */
        public Builder bootstrap(Map<Long, String> addresses) {
            addresses.values().forEach(Addresses::parse);
            if (!address.equals(addresses.get(identity.serverId()))) {
                throw new IllegalArgumentException(
                        "server " + identity.serverId() + " at " + address + " is not one of " + addresses
                                + "; a list gives the ids 1, 2, 3 in its order, and a later server uses join");
            }
            members = Configuration.of(new TreeMap<>(addresses));
            contacts = List.of();
            return this;
        }

        /**
         * Joins a running cluster whose servers {@linkplain #serveClients serve clients}. The start then blocks until this
         * server has been added; it gets its vote when it has caught up (D 4.2.1). A server that has data asks nobody.
         *
         * @param addresses of some members; one that runs is enough
         * @throws IllegalArgumentException if an address is invalid
         */
        public Builder join(String... addresses) {
            Stream.of(addresses).forEach(Addresses::parse);
            contacts = List.of(addresses);
            members = Configuration.NONE;
            return this;
        }

        /**
         * Lets {@link RaftClient}s use this server, at its address. Whoever can connect there can then send any command and
         * change the members, so use {@link #security} unless the network is private.
         */
        public Builder serveClients() {
            servesClients = true;
            return this;
        }

        /** Secures the connections of servers and clients. There is no TLS by default. */
        public Builder security(PeerSecurity newSecurity) {
            security = newSecurity;
            return this;
        }

        /** Listens there instead of at the server's address, for example on all interfaces of a container. */
        public Builder listenOn(InetSocketAddress newListenAddress) {
            listenAddress = newListenAddress;
            return this;
        }

        /** Adds a listener when the node has started. */
        public Builder listener(RaftListener listener) {
            listeners.add(listener);
            return this;
        }

        /** Registers the meters of the node and its transport. There are none by default. */
        public Builder meters(MeterRegistry newRegistry) {
            registry = newRegistry;
            return this;
        }

        /** Changes the default settings of the algorithm, such as its timers. */
        public Builder configureRaft(UnaryOperator<RaftConfig> change) {
            raft = change;
            return this;
        }

        /** Changes the default settings of the node, such as the interval of snapshots. */
        public Builder configureNode(UnaryOperator<RaftNodeConfig> change) {
            node = change;
            return this;
        }

        /** Changes the default settings of the transport, such as its largest message. */
        public Builder configureTransport(UnaryOperator<GrpcTransportConfig> change) {
            transport = change;
            return this;
        }

        /**
         * Starts the server, with sessions and with its state in memory.
         *
         * @param state that of a server that has never run; a saved state is loaded into it
         * @throws StorageException if the directory is damaged, in use, or belongs to another server
         * @throws ListenException if the server cannot listen on its address
         * @throws IllegalStateException if it could not join
         */
        public RaftServer start(State<ByteBuffer> state) {
            Objects.requireNonNull(state, "state");
            var service = new ClientService(identity.clusterId());
            ClientSessions sessions = withSessions(state);
            var server = new RaftServer(open(disk -> new InMemoryStateMachine<>(disk, sessions), service), sessions);
            service.serve(server.node, server);
            joinIfNew(server.node);
            return server;
        }

        /**
         * Like {@link #start}, for any state machine, and without sessions. Clients can then administer the cluster, but
         * can send no commands and no questions.
         */
        public <R> RaftNode<R> startNode(Function<Disk, StateMachine<R>> stateMachine) {
            var service = new ClientService(identity.clusterId());
            RaftNode<R> started = open(stateMachine, service);
            service.serve(started, null);
            joinIfNew(started);
            return started;
        }

        /**
         * Starts the only server of a new cluster, with the data that is left of one that has lost its majority for good;
         * see {@link RecoverCluster} for what is kept. Further servers then {@link #join} it. If this server's directory has
         * data already, it only starts.
         *
         * @param states makes a state that has never run
         * @param survivors the directories of stopped servers of the old cluster, which had another id. Never start those
         *     servers again
         * @throws IllegalArgumentException if a survivor has no data, or its cluster is the new one or not that of the others
         */
        public RaftServer recover(Supplier<? extends State<ByteBuffer>> states, Path... survivors) {
            bootstrap(Map.of(identity.serverId(), address));
            var disk = NioDisk.open(directory);
            if (Identity.of(disk).isEmpty()) {
                var opened = new ArrayList<Survivor>();
                try {
                    Identity first = null;
                    for (Path survivor : survivors) {
                        Identity owner = ownerOf(survivor, first);
                        first = first == null ? owner : first;
                        var old = NioDisk.open(survivor);
                        opened.add(
                                Survivor.open(old, owner, new InMemoryStateMachine<>(old, withSessions(states.get()))));
                    }
                    var server = new RecoverCluster.NewServer(
                            disk, identity, new InMemoryStateMachine<>(disk, withSessions(states.get())));
                    checkNewServer();
                    RecoverCluster.run(opened, members, List.of(server));
                } finally {
                    opened.forEach(Survivor::close);
                }
            }
            return start(states.get());
        }

        private Identity ownerOf(Path survivor, @Nullable Identity other) {
            Identity owner = Optional.of(survivor)
                    .filter(Files::isDirectory)
                    .flatMap(existing -> Identity.of(NioDisk.open(existing)))
                    .orElseThrow(
                            () -> new IllegalArgumentException(survivor + " is not the data directory of a server"));
            if (owner.clusterId() == identity.clusterId()) {
                throw new IllegalArgumentException(survivor + " belongs to " + owner
                        + "; give the new cluster another id, so that the lost servers cannot rejoin");
            }
            if (other != null && other.clusterId() != owner.clusterId()) {
                throw new IllegalArgumentException(
                        survivor + " belongs to " + owner + ", and another survivor to " + other);
            }
            return owner;
        }

        private static ClientSessions withSessions(State<ByteBuffer> state) {
            return state instanceof ClientSessions sessions ? sessions : new ClientSessions(state);
        }

        private <R> RaftNode<R> open(Function<Disk, StateMachine<R>> stateMachine, ClientService service) {
            if (members.equals(Configuration.NONE) && contacts.isEmpty()) {
                throw new IllegalStateException("the server knows no cluster; call bootstrap or join first");
            }
            long id = identity.serverId();
            var config = node.apply(RaftNodeConfig.of(identity.clusterId(), raft.apply(RaftConfig.of(id, members))));
            var meters = registry == null ? new CompositeMeterRegistry() : registry; // an empty one records nothing
            var disk = NioDisk.open(directory);
            if (Identity.of(disk).isEmpty()) {
                checkNewServer();
            }
            var environment = new SystemEnvironment("raft-" + id, disk, new GrpcTransport(network(service), meters));
            RaftNode<R> started = RaftNode.start(config, environment, stateMachine.apply(disk), meters);
            started.completeOn(Thread::startVirtualThread);
            listeners.forEach(started::addListener);
            return started;
        }

        private GrpcTransportConfig network(ClientService service) {
            var listen = listenAddress.isUnresolved()
                    ? new InetSocketAddress(listenAddress.getHostString(), listenAddress.getPort())
                    : listenAddress;
            long id = identity.serverId();
            return transport.apply(GrpcTransportConfig.of(identity.clusterId(), GROUP, id, List.of(listen), Map.of())
                    .withSecurity(security)
                    .withServices(servesClients ? List.of(service.limited()) : List.of()));
        }

        /** Once the node has started, the directory belongs to these ids and members, even if they are wrong. */
        private void checkNewServer() {
            if (!contacts.isEmpty()) {
                askCluster(client -> client.status().thenApply(status -> isMember(status.configuration())));
            } else if (members.members().size() == 1) {
                ExistingCluster.requireNone(network(new ClientService(identity.clusterId())));
            } else if (Set.copyOf(members.addresses().values()).size()
                    < members.addresses().size()) {
                throw new IllegalArgumentException(
                        "two servers have the same address in " + members.addresses() + "; give each its own");
            }
        }

        private void joinIfNew(RaftNode<?> started) {
            if (contacts.isEmpty() || !started.status().configuration().equals(Configuration.NONE)) {
                return;
            }
            try {
                // The look at the members makes it safe to repeat a change whose outcome is unknown.
                askCluster(client -> new Retries(
                                Session.Clock.SYSTEM, Session.DEFAULT_TIMEOUT, Retries.AfterUnknown.REPEAT)
                        .run(() -> client.members().thenCompose(known -> add(known, client))));
            } catch (RuntimeException e) {
                started.close();
                throw e;
            }
        }

        private CompletableFuture<Configuration> add(Configuration known, RaftClient client) {
            return isMember(known)
                    ? CompletableFuture.completedFuture(known)
                    : client.changeMembers(MembershipChange.of(new Step.Join(identity.serverId(), address)));
        }

        private void askCluster(Function<RaftClient, CompletableFuture<?>> request) {
            try (var client = new RaftClient(identity.clusterId(), contacts, security, Session.DEFAULT_TIMEOUT)) {
                request.apply(client).join();
            } catch (CompletionException e) {
                Throwable cause = RaftNode.causeOf(e);
                throw new IllegalStateException(
                        "server " + identity.serverId() + " could not join through " + contacts + ": "
                                + cause.getMessage(),
                        cause);
            }
        }

        /** @throws IllegalArgumentException if another server has this one's id */
        private boolean isMember(Configuration known) {
            long id = identity.serverId();
            if (known.contains(id) && !address.equals(known.addresses().get(id))) {
                throw new IllegalArgumentException("the member at "
                        + known.addresses().get(id) + " has this id; choose one that the cluster has never used");
            }
            return known.contains(id);
        }
    }
}
