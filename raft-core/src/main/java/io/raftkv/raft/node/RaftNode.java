package io.raftkv.raft.node;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.common.Internal;
import io.raftkv.common.Payloads;
import io.raftkv.common.Uninterrupted;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.internal.node.loop.ProcessExit;
import io.raftkv.raft.internal.node.pipeline.Pipeline;
import io.raftkv.raft.internal.node.pipeline.Shutdown;
import io.raftkv.raft.internal.node.request.ClientRequests;
import io.raftkv.raft.internal.node.request.CommandLimit;
import io.raftkv.raft.internal.node.request.ObservedAnswer;
import io.raftkv.raft.internal.node.status.Fence;
import io.raftkv.raft.internal.node.status.RaftMetrics;
import io.raftkv.raft.internal.storage.RaftStorage;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.StorageException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One server of a Raft cluster, and the entry point for programs that embed raft-core.
 *
 * <pre>
 *   propose, read ─▶ consensus loop ─▶ log writer ─▶ consensus loop ─▶ applier ─▶ answers
 *                        ▲    ▼
 *                       transport
 * </pre>
 *
 * <p>Any thread may call any method. Only {@link #start} and {@link #close} block.
 *
 * <p>The node's own loops complete its futures. So an action that depends on one, as with {@code thenAccept}, must neither
 * block nor close the node: the node would stand still, and logs the stack if it does. {@link #completeOn} lifts that rule.
 *
 * @param <R> the state machine's result for a command
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public final class RaftNode<R> implements AutoCloseable {

    private final Environment environment;
    private final RaftStorage storage;
    private final StateMachine<R> stateMachine;
    private final Pipeline<R> pipeline;
    private final CommandLimit limit;
    private final RaftMetrics metrics;
    private final Runnable countFailedProposal;
    private final Shutdown shutdown;

    /** Null if the node's loops complete the futures. */
    private volatile @Nullable Executor callbacks;

    private RaftNode(
            RaftNodeConfig config, Environment environment, StateMachine<R> stateMachine, MeterRegistry registry) {
        this.environment = environment;
        this.stateMachine = stateMachine;
        this.shutdown = new Shutdown(config.raft().self(), environment, this::closeParts);
        this.limit = new CommandLimit(
                config.maxCommandBytes(), environment.transport().maxPayloadBytes(), this::status);
        this.storage = RaftStorage.open(
                environment.disk(),
                new Identity(config.clusterId(), config.raft().self()),
                config.storage());
        try {
            this.metrics = new RaftMetrics(registry);
            metrics.countRefusals(storage.freeSpace());
            if (stateMachine instanceof StoredStateMachine<R> stored) {
                stored.space = storage.freeSpace();
            }
            this.countFailedProposal = metrics::proposalFailed;
            this.pipeline = new Pipeline<>(config, environment, storage, stateMachine, metrics, shutdown::fail);
        } catch (RuntimeException | Error e) {
            storage.close();
            throw e;
        }
    }

    /**
     * Recovers the data on disk and joins the cluster.
     *
     * @param stateMachine receives the committed commands after its {@link StateMachine#appliedIndex()}
     * @param registry receives the node's meters; closing the node removes its gauges
     * @throws StorageException if the data directory is damaged, in use, or belongs to another server
     */
    public static <R> RaftNode<R> start(
            RaftNodeConfig config, Environment environment, StateMachine<R> stateMachine, MeterRegistry registry) {
        RaftNode<R> node;
        try {
            node = new RaftNode<>(config.fittedTo(environment.transport()), environment, stateMachine, registry);
        } catch (RuntimeException | Error e) {
            closeIfOwned(stateMachine);
            throw e;
        }
        try {
            if (stateMachine instanceof StoredStateMachine<R> stored) {
                stored.runner.persistWith(node::persist);
            }
            node.pipeline.start();
        } catch (RuntimeException | Error e) { // such as a port in use
            node.close();
            throw e;
        }
        return node;
    }

    /**
     * Appends a command to the cluster's log and applies it, at most once. A follower forwards it to the leader, and waits
     * if there is none. If a later leader's log shows that it was lost, it is sent again, possibly after commands that were
     * proposed later.
     *
     * @param command opaque, from its position to its limit. It is copied, so the caller may reuse the buffer at once
     * @return the result of this server's state machine, or a {@link RaftException}; after {@code OutcomeUnknown} the
     *     command may still take effect. Dependent actions must neither block nor close the node, unless you have called
     *     {@link #completeOn}
     * @throws IllegalArgumentException if the command is larger than {@link RaftNodeConfig#maxCommandBytes()}, or than
     *     the transport can carry to other members
     */
    public CompletableFuture<R> propose(ByteBuffer command) {
        return propose(command, RequestObserver.NONE);
    }

    /** Like {@link #propose(ByteBuffer)}, and tells {@code observer} how far the proposal has come. */
    public CompletableFuture<R> propose(ByteBuffer command, RequestObserver observer) {
        limit.check(command.remaining());
        Fence fence = Fence.current();
        long expectedTerm = fence.termAt(pipeline.listeners());
        var answer = new ObservedAnswer<R>(observer, countFailedProposal, expectedTerm);
        var payload = Payloads.copyOf(command).asReadOnlyBuffer();
        return submitToState(new ClientRequests.Arrival.OfProposal<>(payload, answer), answer);
    }

    /**
     * Waits until this server's state machine contains everything that was committed anywhere before this call, so that
     * reading the state afterwards is linearizable (D 6.4). All waiting reads share one exchange of messages
     * among a majority, and add no log entry.
     *
     * @return the index that had to be applied, or a {@link RaftException}, never {@code OutcomeUnknown}. Dependent
     *     actions must neither block nor close the node, unless you have called {@link #completeOn}
     */
    public CompletableFuture<Long> read() {
        return read(RequestObserver.NONE);
    }

    /** Like {@link #read()}, and tells {@code observer} how far the read has come. */
    public CompletableFuture<Long> read(RequestObserver observer) {
        var answer = new ObservedAnswer<Long>(observer, () -> {}, /* expectedTerm= */ 0);
        return submitToState(new ClientRequests.Arrival.OfRead<>(answer, /* isQuery= */ false), answer);
    }

    /**
     * Evaluates {@code question} on this server's state, as linearizable as after {@link #read()}. It runs on the loop
     * that applies commands, between two batches, so it may read the state without a lock. It must be quick, because no
     * command is applied meanwhile. It must neither change the state nor wait for this node. The state may be being
     * saved at the same time, so not even a cache in it may change.
     *
     * @return the answer, or the exception that the question threw, which affects only this query, or a {@link
     *     RaftException}, never {@code OutcomeUnknown}. {@link #causeOf} unwraps the exception
     */
    public <T> CompletableFuture<T> query(Supplier<T> question) {
        var readable = new ObservedAnswer<Long>(RequestObserver.NONE, () -> {}, /* expectedTerm= */ 0);
        // Attached before the request is queued, so it runs on the applier, which completes every successful query.
        var answer = readable.thenApply(
                index -> stateMachine instanceof OnDiskStateMachine<R> onDisk ? onDisk.ask(question) : question.get());
        return submitToState(new ClientRequests.Arrival.OfRead<>(readable, /* isQuery= */ true), answer);
    }

    /**
     * Changes the members of the cluster (P 6). Any server accepts the request and forwards it to the leader. Only one
     * change can be in progress at a time.
     *
     * @return the configuration in force when the change is complete, or a {@link RaftException}: after {@code
     *     OutcomeUnknown} another leader may still complete the change; {@code ChangeRefused} gives the reason for a
     *     refusal. A server that {@linkplain MembershipChange.Step.Join joins} becomes a voter only later, when it has
     *     caught up
     */
    public CompletableFuture<Configuration> changeMembers(MembershipChange change) {
        var answer = new CompletableFuture<Configuration>();
        return submit(new ClientRequests.Arrival.OfChange<>(change, answer), answer);
    }

    /**
     * Transfers the leadership (D 3.10). The proposals of all servers wait for the new leader. Those that were already sent
     * fail with an unknown outcome if their server can apply no entry of that leader within an election timeout.
     *
     * @param target id of the new leader, which must be a voter, or 0 for the voter with the longest log
     * @return the new leader, or {@link RaftException.TransferFailed}, also if this server is not the leader
     */
    public CompletableFuture<Long> transferLeadership(long target) {
        var answer = new CompletableFuture<Long>();
        return submit(new ClientRequests.Arrival.OfTransfer<>(target, answer), answer);
    }

    /**
     * Makes the state machine's state durable and compacts the log now, without waiting for {@link
     * RaftNodeConfig#persistEvery()}. A follower that lags behind may then need a snapshot. Returns at once.
     *
     * @return completes when all commands that this server had applied before the call are durable in its state, with {@link
     *     StateMachine#durableIndex}; or fails with {@link RaftException.DiskFull}, {@link StorageException.SaveFailed} or
     *     {@link RaftException.Stopped}
     */
    public CompletableFuture<Long> makeDurable() {
        return forCaller(pipeline.persist());
    }

    /** Like {@link #makeDurable}, for a caller that need not know when it has finished. */
    public void persist() {
        var _ = makeDurable();
    }

    /**
     * Reads this server's log, including entries that are not committed and may still be replaced. It is meant for saving
     * the data of a cluster that has lost its majority.
     *
     * @param fromIndex at least 1
     * @param maxBytes the size of the entries at most; the first one is always returned
     * @return the entries from there on, without a gap; none if that entry is not in the log. The future is completed by
     *     one of the node's loops, or fails with {@link RaftException.Stopped} if the node stops first
     */
    public CompletableFuture<List<LogEntry>> readLog(long fromIndex, long maxBytes) {
        if (fromIndex < 1) {
            throw new IllegalArgumentException("fromIndex must be at least 1, not " + fromIndex);
        }
        return pipeline.readLog(fromIndex, maxBytes);
    }

    /**
     * A node whose state has diverged still votes and replicates, because its log is intact. While it is repaired, reads wait, and
     * proposals get an exception after which a session repeats them.
     */
    private <T> CompletableFuture<T> submitToState(ClientRequests.Arrival<R> request, CompletableFuture<T> answer) {
        if (stateMachine instanceof StoredStateMachine<R> stored
                && stored.hasDiverged()
                && !shutdown.hasBegun()
                && !(stored.isRepairable && request instanceof ClientRequests.Arrival.OfRead)) {
            String reason = "the server does not answer: " + stored.divergence();
            request.answer()
                    .completeExceptionally(
                            stored.isRepairable
                                    ? new RaftException.Overloaded(reason)
                                    : new RaftException.Stopped(reason));
            return forCaller(answer);
        }
        return submit(request, answer);
    }

    /**
     * Queues the request first and then checks whether the node is closed, so that either this method or the consensus
     * loop answers it.
     */
    private <T> CompletableFuture<T> submit(ClientRequests.Arrival<R> request, CompletableFuture<T> answer) {
        boolean queued = pipeline.take(request);
        boolean stopped = shutdown.hasBegun();
        if (!queued) {
            request.answer()
                    .completeExceptionally(
                            stopped ? shutdown.reason() : pipeline.requests().overloaded());
        } else if (stopped) {
            // Requests that the loop has already taken may be in a log, so the loop answers them.
            pipeline.requests().refuseArrivals(shutdown.reason());
        }
        return forCaller(answer);
    }

    private <T> CompletableFuture<T> forCaller(CompletableFuture<T> answer) {
        Executor executor = callbacks;
        return Fence.current().around(executor == null ? answer : ObservedAnswer.completedOn(executor, answer));
    }

    /**
     * Lets an executor complete the futures of later proposals, reads, queries, changes and transfers, so that dependent
     * actions may block. That costs a change of thread for each answer, and answers may overtake each other. If the
     * executor throws, the node's loop completes that future.
     */
    public void completeOn(Executor executor) {
        callbacks = executor;
    }

    /** Notifies a listener of changes of the leader, the role, the term and the members, from now until the node is closed. */
    public void addListener(RaftListener listener) {
        pipeline.addListener(listener);
    }

    /**
     * Completes when this node takes part in the cluster. That is at once, except at its first start, when other
     * members must first confirm that it is new. Until then, requests wait as they do without a leader. Completes
     * exceptionally, and the node {@linkplain #failure() fails}, if the server has taken part before and lost its data.
     * Only a transport that {@linkplain io.raftkv.raft.transport.Transport#introduces introduces} servers can tell. Fails with
     * {@code Stopped} if the node is closed first.
     */
    public CompletionStage<Void> participation() {
        // Each caller gets its own future, so that the timeout of one does not fail the others.
        return ObservedAnswer.completedOn(Runnable::run, pipeline.wipedServer().beginning());
    }

    /** The status of this node as of its last turn. A closed node neither leads nor knows a leader. */
    public RaftStatus status() {
        return pipeline.status();
    }

    /** The term in {@link #status()}. Cheaper than that method, for callers that need it for each request. */
    public long term() {
        return pipeline.term();
    }

    /**
     * Why this server's disk has too little free space for writes or a checkpoint, as a message for the operator; empty while there is enough.
     * Writes may also be refused because of the disks of other servers.
     */
    public String diskShortage() {
        return pipeline.diskShortage();
    }

    /**
     * For how long this server's disk has kept it from applying entries that the others have committed; zero if it keeps up, or if
     * their disks are as slow. Requests to this server wait meanwhile, so send them to another one.
     */
    public Duration diskStall() {
        return pipeline.diskStall();
    }

    /**
     * For how long the oldest request has waited for the leader, or the oldest committed entry for this server; zero if none waits.
     *
     * @hidden
     */
    @Internal
    public Duration longestWait() {
        return pipeline.longestWait();
    }

    /**
     * The longest wait that the cluster's current speed explains. At least two heartbeat intervals.
     *
     * @hidden
     */
    @Internal
    public Duration usualWait() {
        return pipeline.usualWait();
    }

    /**
     * How many of the leader's committed entries this server has not applied yet. Returns 0 if the server has been behind for
     * only a few seconds, as every server is under load.
     */
    public long entriesBehind() {
        return pipeline.entriesBehind();
    }

    /**
     * The followers that answer this leader, but lack entries that they have acknowledged in its term; empty on other
     * servers. They count as down. Replace them: their data is an older copy, or their disk ignores fsync.
     */
    public Set<Long> peersWithLostEntries() {
        return pipeline.peersWithLostEntries();
    }

    /**
     * The nanoseconds that this node has spent in fsyncs of its log since its start, including an fsync that is in
     * progress. The difference between two calls tells how much of the time between them the disk was busy.
     */
    public long diskNanos() {
        return pipeline.diskNanos();
    }

    /**
     * Completes exceptionally when the node has failed and closed itself, because its disk or its state machine failed
     * or an invariant was violated. The process should then end. All callers share this stage, so none may complete or
     * cancel it, not even with {@code orTimeout}.
     */
    public CompletionStage<Void> failure() {
        return shutdown.failure();
    }

    /**
     * The core of this node, for simulators and debuggers. Use it only while the consensus loop is not running, such as
     * between the events of a simulation.
     */
    public Raft raft() {
        return pipeline.raft();
    }

    /**
     * Leaves the cluster's communication, stops all loops and releases the disk. Everything acknowledged is already
     * durable. Requests that are still waiting fail with {@code OutcomeUnknown} or {@code Stopped}. Returns when the
     * node is closed, even if another thread is closing it, and so waits while the state machine is at work. Must not be
     * called from an action that depends on a future of this node: such actions run on the loops that this method waits for.
     * Then waits up to 10 s for the end of the leader's jobs.
     *
     * <p>A {@link StoredStateMachine} is saved, so that the next start applies no command again. If that fails, an error is logged.
     */
    @Override
    public void close() {
        ProcessExit.closeUnlessDeadlocked(shutdown::close);
        Uninterrupted.run(pipeline.listeners()::awaitJobs);
    }

    /** Other state machines belong to the program, which may use them after the node. */
    private static void closeIfOwned(StateMachine<?> stateMachine) {
        if (stateMachine instanceof StoredStateMachine<?> stored) {
            stored.close();
        }
    }

    /** A leader's job that closes its node is interrupted for it, and that would close the files of the state. */
    private static void outsideJob(Runnable work) {
        if (Fence.current().equals(Fence.NONE)) {
            work.run();
        } else {
            CompletableFuture.runAsync(work, Thread.ofPlatform().name("raft-close")::start)
                    .join();
        }
    }

    private void closeParts() {
        try {
            environment.transport().close();
            try (storage) {
                pipeline.close(shutdown.reason());
                if (stateMachine instanceof StoredStateMachine<R> stored && !shutdown.hasFailed()) {
                    outsideJob(stored::saveAtShutdown);
                }
            }
        } finally {
            if (stateMachine instanceof OnDiskStateMachine) {
                Uninterrupted.run(pipeline.listeners()::awaitJobs); // they may still use its files
            }
            outsideJob(() -> closeIfOwned(stateMachine));
            metrics.removeGauges();
            shutdown.markClosed();
            pipeline.wipedServer().stop(shutdown.reason()); // last, because a dependent action may call this method
        }
    }

    /** The original exception of a proposal or read, without the wrapper that {@link CompletableFuture} adds. */
    public static Throwable causeOf(Throwable failure) {
        return failure instanceof CompletionException wrapped && wrapped.getCause() != null
                ? wrapped.getCause()
                : failure;
    }
}
