package io.raftkv.raft.service;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.common.DependencyVersions;
import io.raftkv.common.Payloads;
import io.raftkv.common.Uninterrupted;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.internal.node.LeaderTransfer;
import io.raftkv.raft.internal.node.StateRunner;
import io.raftkv.raft.internal.node.status.Fence;
import io.raftkv.raft.internal.session.Backlog;
import io.raftkv.raft.internal.transport.Addresses;
import io.raftkv.raft.node.ApplyException;
import io.raftkv.raft.node.InMemoryStateMachine.State;
import io.raftkv.raft.node.Queryable;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.RaftListener;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.node.RaftStatus;
import io.raftkv.raft.node.RecoverCluster;
import io.raftkv.raft.node.StateMachine;
import io.raftkv.raft.node.StoredStateMachine;
import io.raftkv.raft.node.VersionedState;
import io.raftkv.raft.session.ClientSessions;
import io.raftkv.raft.session.Session;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.raft.transport.GrpcTransportConfig;
import io.raftkv.raft.transport.ListenException;
import io.raftkv.raft.transport.PeerSecurity;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * One server of a replicated service: a {@link RaftNode} on a real disk and network, whose commands count exactly once.
 *
 * <pre>{@code
 * var builder = RaftServer.builder(CLUSTER, 1, "10.0.0.1:2380", Path.of("data"))
 *         .serveClients()
 *         .join("10.0.0.1:2380", "10.0.0.2:2380", "10.0.0.3:2380");
 * builder.init(new Counter()); // once, for one of the servers
 * var server = builder.start(new Counter()); // at every start of every server
 * }</pre>
 *
 * <p>Any thread may call any method. Virtual threads complete the futures, so dependent actions may block.
 */
public final class RaftServer implements AutoCloseable {
    private static final int CONCURRENT_QUERIES = 16;
    private static final Duration MAX_CATCH_UP = Duration.ofSeconds(1);

    /** Platform threads, because slow queries would occupy the carriers of the virtual ones. They end when they are idle. */
    private final ThreadPoolExecutor readers = new ThreadPoolExecutor(
            CONCURRENT_QUERIES,
            CONCURRENT_QUERIES,
            5,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name("raft-query").factory());

    private final long clusterId;
    private final RaftNode<ByteBuffer> node;
    private final ClientSessions state;
    private final Session session;
    private final StateComparison comparison;
    private final LeaderTransfer leaderTransfer;
    private final StoredStateMachine<ByteBuffer> machine;
    private final Backlog queries;
    private final ServerMeters meters;

    RaftServer(
            RaftNodeConfig config,
            RaftNode<ByteBuffer> node,
            StoredStateMachine<ByteBuffer> machine,
            StateComparison comparison,
            MeterRegistry registry) {
        this.clusterId = config.clusterId();
        readers.allowCoreThreadTimeOut(true);
        this.node = node;
        this.machine = machine;
        this.state = (ClientSessions) machine.state();
        this.comparison = comparison;
        this.session = new Session(node);
        this.queries = new Backlog(() -> node.status().leader() != 0);
        this.leaderTransfer =
                new LeaderTransfer(node, System::nanoTime, config.raft().electionTimeout());
        this.meters = new ServerMeters(registry, state, session, StateRunner.of(machine));
        var _ = node.failure().whenComplete((never, cause) -> meters.remove());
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
        DependencyVersions.check();
        return new Builder(new ServerAssembly(new Identity(clusterId, id), address, directory));
    }

    /** Applies a command exactly once, with the contract of {@link Session#propose(ByteBuffer)}. */
    public CompletableFuture<ByteBuffer> propose(ByteBuffer command) {
        return session.propose(command);
    }

    /**
     * Like {@link #propose(ByteBuffer)}, and ends within the timeout. If no answer has come by then, it fails with {@code
     * OutcomeUnknown}, and the command may still be applied.
     *
     * @throws IllegalArgumentException unless the timeout is positive and at most a year
     */
    public CompletableFuture<ByteBuffer> propose(ByteBuffer command, Duration timeout) {
        if (!timeout.isPositive() || timeout.toDays() > 365) {
            throw new IllegalArgumentException("timeout is " + timeout + ", but must be positive and at most a year");
        }
        var answer = session.propose(command, timeout).orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
        Function<Throwable, CompletionStage<ByteBuffer>> explain = failure -> CompletableFuture.failedFuture(
                failure instanceof TimeoutException
                        ? new RaftException.OutcomeUnknown("no answer within " + timeout.toMillis() + " ms")
                        : failure);
        return Fence.current().around(answer.exceptionallyComposeAsync(explain, Thread::startVirtualThread));
    }

    /**
     * Asks the state, which must be {@link Queryable}, with the contract of {@link RaftNode#query} or of {@link
     * Queryable#allowsConcurrentQueries}.
     */
    public CompletableFuture<ByteBuffer> query(ByteBuffer question) {
        return query(question, () -> {});
    }

    /** @param whenItsTurnComes runs directly before the state is asked, and may throw to prevent that */
    CompletableFuture<ByteBuffer> query(ByteBuffer question, Runnable whenItsTurnComes) {
        ByteBuffer own = Payloads.copyOf(question);
        Supplier<ByteBuffer> answer = () -> {
            whenItsTurnComes.run();
            return state.query(own);
        };
        return queries.admit(
                own.remaining(), () -> state.allowsConcurrentQueries() ? concurrently(answer) : node.query(answer));
    }

    private CompletableFuture<ByteBuffer> concurrently(Supplier<ByteBuffer> answer) {
        Function<Runnable, ByteBuffer> query = check -> StateRunner.of(machine).query(() -> {
            check.run();
            return answer.get();
        });
        return Fence.current()
                .around(afterRead(query, readers)
                        .whenCompleteAsync((result, failure) -> {}, Thread::startVirtualThread));
    }

    /**
     * Uses the state after a linearizable read, beside the applier. Meanwhile the state may turn out to differ, or its repair may take
     * it back to an earlier entry. So the work must run the check that it gets, and is repeated if that throws.
     */
    private <T> CompletableFuture<T> afterRead(Function<Runnable, T> work, Executor executor) {
        long replacements = machine.replacements();
        Runnable check = () -> {
            if (machine.hasDiverged() || machine.replacements() != replacements) {
                throw new StateReplaced();
            }
        };
        return node.read()
                .thenApplyAsync(index -> work.apply(check), executor)
                .exceptionallyCompose(failure -> RaftNode.causeOf(failure) instanceof StateReplaced
                        ? afterRead(work, executor)
                        : CompletableFuture.failedFuture(failure));
    }

    private static final class StateReplaced extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /** The {@linkplain VersionedState version} in force at this server. A command that is proposed now gets this one or a later one. */
    public int version() {
        return StateRunner.of(machine).version();
    }

    /**
     * Whether the saved state has every command that this server knows to be committed. After {@link #close}, false means that
     * saving has failed, or that the server was behind.
     */
    public boolean isSaved() {
        RaftStatus status = node.status();
        return status.appliedIndex() >= status.commitIndex() && machine.durableIndex() >= machine.appliedIndex();
    }

    /** The node, for its status, its listeners, its failure and changes of members. */
    public RaftNode<ByteBuffer> node() {
        return node;
    }

    /**
     * Saves the state with every command that was acknowledged before this call, for {@link Builder#initFromBackup}. Any member can,
     * while a majority runs. Commands wait while a state in memory is written, or one on disk makes a checkpoint.
     *
     * @param file is replaced atomically, and is durable when the future completes. Only its owner can read it
     * @return fails like {@link #query}, or with a {@link StorageException}
     */
    public CompletableFuture<Void> backup(Path file) {
        Function<Runnable, Path> write = check -> {
            Backup.write(file, clusterId, node::term, machine, check);
            return file;
        };
        return Fence.current()
                .around(afterRead(write, Thread.ofPlatform().name("raft-backup")::start)
                        .thenRun(() -> {}));
    }

    /**
     * Compares what the members' states save after the same command, so equal states must save equal bytes. A difference is logged as
     * an error, and counted in the meter {@code raft.state.differences}. A member that a majority outvotes answers nothing
     * until it has loaded the leader's state, and its requests wait meanwhile. Blocks for some seconds.
     */
    public StateChecksums compareStates() throws InterruptedException {
        return comparison.compare(node);
    }

    /**
     * Closes the node. It stays a member, and may be started again. A leader first transfers its leadership, for at most an election
     * timeout or 2 s, and then waits up to 10 s for its jobs. The server takes up to 1 s to apply the rest of its log, and {@linkplain
     * #isSaved saves} its state.
     */
    @Override
    public void close() {
        leaderTransfer.beforeShutdown().join();
        Uninterrupted.run(this::applyOwnLog);
        node.close();
        meters.remove();
    }

    /** A follower learns a moment after the client that the last command is committed. */
    private void applyOwnLog() {
        long last = node.status().lastLogIndex();
        long deadline = System.nanoTime() + MAX_CATCH_UP.toNanos();
        while (node.status().appliedIndex() < last
                && node.status().leader() != 0
                && System.nanoTime() - deadline < 0
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(1_000_000);
        }
    }

    /**
     * The settings of a server. Call {@link #join}, and then {@link #start}. For one thread.
     *
     * <p>Repeated calls of {@code join}, {@code listener}, {@code whileLeader}, {@code meters}, {@code skipEntry} and {@code configure...} add up, in their
     * order. Of any other setting, the last one counts, and a warning is logged.
     */
    public static final class Builder {
        private final ServerAssembly assembly;

        private Builder(ServerAssembly assembly) {
            this.assembly = assembly;
        }

        /**
         * Joins a running cluster whose servers {@linkplain #serveClients serve clients}. The start then blocks until this
         * server has been added; it gets its vote when it has caught up (D 4.2.1). A server that has data asks nobody.
         * This never creates a cluster, so it is right for every start of every server.
         *
         * @param addresses of some members, which may include this server; one that runs is enough
         * @throws IllegalArgumentException if an address is invalid
         */
        public Builder join(String... addresses) {
            Stream.of(addresses).forEach(Addresses::parse);
            assembly.contacts = Stream.concat(assembly.contacts.stream(), Stream.of(addresses))
                    .distinct()
                    .toList();
            return this;
        }

        /**
         * Lets {@link RaftClient}s use this server, at its address. Whoever can connect there can then send any command and
         * change the members, so use {@link #security} unless the network is private.
         */
        public Builder serveClients() {
            assembly.servesClients = true;
            return this;
        }

        /** Secures the connections of servers and clients. There is no TLS by default. */
        public Builder security(PeerSecurity newSecurity) {
            assembly.security = assembly.replacing("security", newSecurity);
            return this;
        }

        /** Listens there instead of at the server's address, for example on all interfaces of a container. */
        public Builder listenOn(InetSocketAddress newListenAddress) {
            assembly.listenAddress = assembly.replacing("listenOn", newListenAddress);
            return this;
        }

        /** Adds a listener when the node has started. */
        public Builder listener(RaftListener listener) {
            assembly.listeners.add(Objects.requireNonNull(listener, "listener"));
            return this;
        }

        /** Adds a job that runs whenever this server leads, as {@link RaftListener#whileLeader(RaftListener.ThrowingJob)} describes. */
        public Builder whileLeader(Leadership.Job job) {
            assembly.jobs.add(Objects.requireNonNull(job, "job"));
            return this;
        }

        /** Registers the meters of the node, its transport, its sessions and its clients. There are none by default. */
        public Builder meters(MeterRegistry newRegistry) {
            assembly.addRegistry(newRegistry);
            return this;
        }

        /** Changes the default settings of the algorithm, such as its timers. */
        public Builder configureRaft(UnaryOperator<RaftConfig> change) {
            assembly.raft = assembly.raft.andThen(change);
            return this;
        }

        /** Changes the default settings of the node, such as the interval of snapshots. */
        public Builder configureNode(UnaryOperator<RaftNodeConfig> change) {
            assembly.node = assembly.node.andThen(change);
            return this;
        }

        /** Changes the default settings of the transport, such as its largest message. */
        public Builder configureTransport(UnaryOperator<GrpcTransportConfig> change) {
            assembly.transport = assembly.transport.andThen(change);
            return this;
        }

        /**
         * How often the leader {@linkplain RaftServer#compareStates compares the states}; by default after a minute, and one more
         * for each 4 MiB that the state saves. Each time, commands wait as long as it takes to save the state.
         *
         * @param interval zero for never
         */
        public Builder compareStatesEvery(Duration interval) {
            assembly.comparisonInterval = assembly.replacing("compareStatesEvery", interval);
            return this;
        }

        /**
         * Lets this server keep a state that a majority has outvoted, instead of loading the leader's. It refuses commands, queries and
         * backups, also after a restart, until a comparison finds it equal or it starts without this setting.
         */
        public Builder silenceIfStateDiffers() {
            assembly.silencesIfStateDiffers = true;
            return this;
        }

        /** Allows a new cluster although members of the cluster with this id are running. Writes that only they have are lost. */
        public Builder abandonCluster(long formerClusterId) {
            assembly.abandoned.add(formerClusterId);
            return this;
        }

        /**
         * Reads the command of a log entry, while this server is stopped.
         *
         * @param entryId from an {@link ApplyException}
         * @throws IllegalArgumentException if the log has no such entry
         * @throws StorageException if the directory is damaged or in use
         */
        public ByteBuffer readEntry(String entryId) {
            return PoisonEntries.read(assembly.directory, assembly.nodeConfig(), entryId.strip());
        }

        /**
         * Lets {@link #start} or {@link #initFromSurvivors} skip a log entry at which the state throws on every server. Give it to all
         * of them. The saved state records it, so later starts and new members do not need it. The start fails if this server, or a
         * running one of those given to {@link #join}, has applied the entry.
         *
         * @param entryId from an {@link ApplyException}
         * @throws IllegalArgumentException if it is no such id
         */
        public Builder skipEntry(String entryId) {
            var _ = ApplyException.indexIn(entryId.strip());
            assembly.skipped.add(entryId.strip());
            return this;
        }

        /**
         * Starts the server, with sessions. If that fails, nothing stays open.
         *
         * @param state that of a server that has never run, in memory or {@linkplain io.raftkv.raft.node.OnDiskState on disk}; a saved
         *     state is loaded into it
         * @throws StorageException if the directory is damaged, incomplete, in use, or belongs to another server, or if the state
         *     does not support the {@linkplain VersionedState version} in force
         * @throws ListenException if the server cannot listen on its address
         * @throws IllegalStateException if it could not join
         */
        public RaftServer start(State<ByteBuffer> state) {
            return assembly.startServer(withSessions(state));
        }

        /**
         * Like {@link #start}, for any state machine, and without sessions. Clients can then administer the cluster, but
         * can send no commands and no questions. If the start fails, a state machine that is {@code AutoCloseable} is closed.
         */
        public <R> RaftNode<R> startNode(Function<Disk, StateMachine<R>> stateMachine) {
            return assembly.startNode(stateMachine);
        }

        /**
         * Creates a cluster whose only member is this server. Call it once, for one server, and then {@link #start} all servers with
         * {@link #join}. It first asks the addresses given to {@code join}, and listens for members that know this server, for twice
         * the transport's {@code maxBackoff} (2 s).
         *
         * @param state the initial one. A {@link VersionedState} is migrated to its newest version
         * @throws StorageException if the directory has data, or servers with data are running; see {@link #abandonCluster}
         * @throws ListenException if the server cannot listen on its address
         */
        public void init(State<ByteBuffer> state) {
            assembly.creation().init(withSessions(state));
        }

        /**
         * Like {@link #init}, with the data of a {@linkplain RaftServer#backup backup}.
         *
         * @param state one that has never run; the backup is loaded into it
         * @throws IllegalArgumentException if the new cluster has the id of the one that was saved
         */
        public void initFromBackup(State<ByteBuffer> state, Path backup) {
            assembly.creation().restore(withSessions(state), backup);
        }

        /**
         * Like {@link #init}, with the data that is left of a cluster that has lost its majority for good; see {@link RecoverCluster}
         * for what is kept. Running members of that cluster prevent it if they have newer data, or are a majority with the survivors.
         *
         * @param states makes a state that has never run
         * @param survivors the directories of stopped servers. Never start those servers again
         * @return a report, which is also logged
         * @throws IllegalArgumentException if a survivor has no data, or its cluster is the new one or not that of the others
         */
        public List<String> initFromSurvivors(Supplier<? extends State<ByteBuffer>> states, Path... survivors) {
            return assembly.creation().recover(() -> withSessions(states.get()), List.of(survivors), assembly.skipped);
        }

        private static ClientSessions withSessions(State<ByteBuffer> state) {
            Objects.requireNonNull(state, "state");
            return state instanceof ClientSessions sessions ? sessions : new ClientSessions(state);
        }
    }
}
