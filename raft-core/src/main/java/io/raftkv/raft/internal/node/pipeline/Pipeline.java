package io.raftkv.raft.internal.node.pipeline;

import io.raftkv.raft.core.Input;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.PersistentState;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.core.ReadPolicy;
import io.raftkv.raft.internal.node.interceptor.AckPolicy;
import io.raftkv.raft.internal.node.interceptor.ApplyLag;
import io.raftkv.raft.internal.node.interceptor.DiskSpace;
import io.raftkv.raft.internal.node.interceptor.ElectionTiming;
import io.raftkv.raft.internal.node.interceptor.Interceptors;
import io.raftkv.raft.internal.node.interceptor.LeaderCompleteness;
import io.raftkv.raft.internal.node.interceptor.LostEntries;
import io.raftkv.raft.internal.node.interceptor.StateRepair;
import io.raftkv.raft.internal.node.interceptor.WipedServerGuard;
import io.raftkv.raft.internal.node.loop.FailStop;
import io.raftkv.raft.internal.node.request.ClientRequests;
import io.raftkv.raft.internal.node.snapshot.SnapshotLoop;
import io.raftkv.raft.internal.node.status.AnnouncedMembers;
import io.raftkv.raft.internal.node.status.DiskStall;
import io.raftkv.raft.internal.node.status.LeaderTracker;
import io.raftkv.raft.internal.node.status.Listeners;
import io.raftkv.raft.internal.node.status.ObservedCore;
import io.raftkv.raft.internal.node.status.RaftMetrics;
import io.raftkv.raft.internal.node.status.Removals;
import io.raftkv.raft.internal.node.status.StatusPublisher;
import io.raftkv.raft.internal.storage.RaftStorage;
import io.raftkv.raft.node.Environment;
import io.raftkv.raft.node.Loop;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.RaftListener;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.node.RaftStatus;
import io.raftkv.raft.node.StateMachine;
import io.raftkv.raft.node.StoredStateMachine;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Creates, connects, starts and closes the parts of a node, and passes the calls of {@code RaftNode} to them. */
public final class Pipeline<R> {

    /**
     * How many of the largest AppendEntries one fsync covers: together 4 MiB, which a slow disk writes
     * within 100 ms.
     */
    private static final int APPENDS_PER_FSYNC = 4;

    final RaftNodeConfig config;
    final Environment environment;
    final long maxBytesPerFsync;

    /** Whether the library stores the state, and so knows what a checkpoint costs. */
    final boolean storesState;

    final Raft raft;
    final ObservedCore core;
    final Inbox inbox;
    final ClientRequests<R> requests;
    final Interceptors interceptors;
    final EffectDispatcher<R> dispatcher;
    final UnfinishedWrites unfinishedWrites;
    final LogWriter writer;
    final ApplyQueue<R> applyQueue;
    final SnapshotLoop<R> snapshots;
    final LogCompaction compaction;
    final LeaderTracker leadership;
    final StatusPublisher status;
    final DiskStall diskStall;
    private final ConsensusLoop<R> consensus;
    private final Loop loop;
    private final LogFsync log;
    private final Applier<R> applier;
    private final Listeners listeners;
    private final WipedServerGuard wipedServer;
    private final LostEntries lostEntries;
    private final DiskSpace space;

    /** The unanswered calls of {@link #readLog}, whose jobs may be in either of two queues when the node stops. */
    private final Queue<LogWriter.Job.ReadForOwner> logReads = new ConcurrentLinkedQueue<>();

    private volatile RaftException.@Nullable Stopped stopped;

    public Pipeline(
            RaftNodeConfig config,
            Environment environment,
            RaftStorage storage,
            StateMachine<R> stateMachine,
            RaftMetrics metrics,
            Consumer<Throwable> onFailure) {
        this.config = config;
        this.environment = environment;
        PersistentState state = storage.recovered(stateMachine.appliedIndex());
        long appliedIndex = ApplyQueue.appliedIndex(stateMachine, state);
        long now = environment.nanoTime();
        this.raft = new Raft(
                ApplyQueue.withCacheForUnapplied(config.raft()),
                state,
                environment.random(),
                now - headStartNanos(config, environment));
        this.core = new ObservedCore(raft, environment.observer(), now);
        this.loop = environment.newLoop("raft-consensus", new FailStop(this::turn, onFailure));
        this.inbox = new Inbox(loop);
        this.dispatcher = new EffectDispatcher<>(this);
        var hosting = Hosting.of(environment, storage, raft, core, metrics, now);
        this.log = hosting.log();
        this.maxBytesPerFsync = APPENDS_PER_FSYNC * config.raft().windows().maxAppendBytes();
        this.space = new DiskSpace(storage.freeSpace(), stateMachine::mayUseReserve, config, raft, environment);
        this.writer = new LogWriter(storage, log, maxBytesPerFsync, environment, raft.self(), dispatcher, onFailure);
        this.unfinishedWrites = new UnfinishedWrites(writer::submit);
        var acks = new AckPolicy(config.raft().heartbeatInterval(), environment.transport()::send);
        this.applier = new Applier<>(
                stateMachine,
                appliedIndex,
                config.raft().windows().cacheBytes(),
                environment,
                metrics,
                loop::wake,
                onFailure);
        var removals = new Removals(raft);
        this.listeners = new Listeners(environment, raft, applier);
        this.applyQueue = new ApplyQueue<>(raft.log(), appliedIndex, raft.self(), applier, writer, removals);
        this.storesState = stateMachine instanceof StoredStateMachine;
        if (storesState) { // it applies nothing while it saves
            applyQueue.stagger(config.persistEvery());
        }
        applyQueue.countEarlierRuns(
                config.raft().retainedEntries(), storage.logSize().bytes());
        this.snapshots = new SnapshotLoop<>(
                stateMachine,
                applier::install,
                config.snapshots(),
                storage.freeSpace(),
                environment,
                dispatcher,
                metrics,
                onFailure);
        var lag = new ApplyLag(raft, applier::appliedIndex, applier::reportNextBatch, environment.transport()::send);
        this.diskStall = new DiskStall(raft, environment.disk().describe());
        this.requests = new ClientRequests<>(config, raft, environment, applier, space, lag::successor, this::step);
        this.leadership = new LeaderTracker(raft, metrics);
        this.lostEntries = new LostEntries(raft, metrics);
        this.compaction = new LogCompaction(config, raft, storage, space, this::step);
        var members = new AnnouncedMembers(
                raft.self(),
                environment.transport(),
                config.addresses(),
                changed -> metrics.observePeers(changed, this::status, environment::nanoTime));
        this.status = new StatusPublisher(raft, applier, members, removals, listeners);
        this.wipedServer = new WipedServerGuard(
                environment.transport(),
                now,
                raft.self(),
                raft.configuration(),
                storage.participants(),
                removals,
                status::ofLastTurn,
                change -> writer.submit(new LogWriter.Job.NoteParticipants(change)),
                loop::takeTurn,
                onFailure);
        this.interceptors = new Interceptors(
                wipedServer,
                new LeaderCompleteness(
                        raft,
                        environment.random(),
                        environment.disk(),
                        storage.commitHint(),
                        environment.transport()::send,
                        writer::storeLater),
                lostEntries,
                space,
                hosting.pacing(),
                new ElectionTiming(raft, environment.random(), this::step),
                lag,
                new StateRepair(raft, snapshots::needsRepair, snapshots::takeForRepair, environment.transport()::send),
                acks,
                this::step);
        this.consensus = new ConsensusLoop<>(this);
        metrics.observe(this::status);
        metrics.pendingProposals(requests::pendingProposals);
        metrics.queue("messages", inbox::waitingMessages);
        metrics.queue("requests", requests::waiting);
        metrics.queue("writes", writer::waiting);
        metrics.queue("batches", applier::waiting);
    }

    private long turn(long now) {
        return consensus.run(now);
    }

    void step(Input input) {
        consensus.step(input);
    }

    public void start() {
        status.announceMembers();
        applier.loop().start();
        writer.start(loop::wake);
        snapshots.loop().start();
        loop.start();
        wipedServer.start(inbox::receive, snapshots::receive, inbox::suspect);
    }

    public WipedServerGuard wipedServer() {
        return wipedServer;
    }

    /** Accepts a client's request; returns false if too many are waiting already. */
    public boolean take(ClientRequests.Arrival<R> request) {
        boolean taken = requests.offer(request);
        if (taken) {
            loop.takeTurnAfterwards();
        }
        return taken;
    }

    public void addListener(RaftListener listener) {
        listeners.add(listener);
        loop.wake();
    }

    public Listeners listeners() {
        return listeners;
    }

    /** See {@code RaftNode.makeDurable()}. */
    public CompletableFuture<Long> persist() {
        return snapshots.persist();
    }

    public CompletableFuture<List<LogEntry>> readLog(long fromIndex, long maxBytes) {
        var job = new LogWriter.Job.ReadForOwner(fromIndex, maxBytes, new CompletableFuture<>());
        logReads.add(job);
        var _ = job.entries().whenComplete((entries, failure) -> logReads.remove(job));
        var reason = stopped; // read after the addition, so that either this method or close() answers
        if (reason == null) {
            inbox.complete(() -> writer.submit(job));
        } else {
            job.entries().completeExceptionally(reason);
        }
        return job.entries();
    }

    public RaftStatus status() {
        return status.current();
    }

    public long term() {
        return status.ofLastTurn().term();
    }

    /** See {@code RaftNode.diskShortage()}. */
    public String diskShortage() {
        String forWrites = space.shortage();
        return forWrites.isEmpty() ? snapshots.shortage() : forWrites;
    }

    /** See {@code RaftNode.diskStall()}. */
    public Duration diskStall() {
        return diskStall.duration();
    }

    /** See {@code RaftNode.longestWait()}. */
    public Duration longestWait() {
        long since = Math.min(requests.waitingSince(), status.behindSince());
        return since == Long.MAX_VALUE ? Duration.ZERO : Duration.ofNanos(environment.nanoTime() - since);
    }

    /** See {@code RaftNode.usualWait()}. */
    public Duration usualWait() {
        return diskStall.usualWait();
    }

    public long entriesBehind() {
        return status.entriesBehind(environment.nanoTime());
    }

    public Set<Long> peersWithLostEntries() {
        return lostEntries.peers(status.ofLastTurn(), environment.nanoTime());
    }

    /** See {@code RaftNode.diskNanos()}. */
    public long diskNanos() {
        return log.fsyncNanos();
    }

    public Raft raft() {
        return raft;
    }

    public ClientRequests<R> requests() {
        return requests;
    }

    /** Stops the loops in the order of the pipeline, and fails all requests that are still waiting. */
    public void close(RaftException.Stopped reason) {
        loop.close();
        status.close();
        writer.close();
        stopped = reason;
        logReads.forEach(read -> read.entries().completeExceptionally(reason));
        requests.stop(reason); // before the loops that wait for the state machine, which may block
        snapshots.loop().close();
        applier.loop().close();
        applier.stop();
        snapshots.stop(reason); // last, because closing a snapshot of the state machine may throw
    }

    /** The core counts as started this much earlier, and so its first election comes sooner. */
    private static long headStartNanos(RaftNodeConfig config, Environment environment) {
        // With leases, this server may have promised before its restart to elect nobody for an election timeout.
        boolean mayHavePromised = config.raft().readPolicy() instanceof ReadPolicy.Lease;
        return mayHavePromised ? 0 : environment.headStart().toNanos();
    }
}
