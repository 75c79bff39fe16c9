package io.raftkv.raft.node;

import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.Input;
import io.raftkv.raft.core.InstallSnapshot;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.PersistentState;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.storage.RaftStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/**
 * The first stage. It owns {@link Raft}. In each turn it passes all queued inputs to the core, one at a time, lets the
 * core replicate, and distributes the effects: messages to the transport, writes to the {@link LogWriter}, committed
 * entries to the {@link Applier}, and snapshot work to the {@link SnapshotLoop}.
 */
final class ConsensusLoop<R> implements LoopBody, LogWriter.Listener, SnapshotLoop.Listener {

    /**
     * How many of the largest AppendEntries one fsync covers: together 4 MiB, which a slow disk writes
     * within 100 ms.
     */
    private static final int APPENDS_PER_FSYNC = 4;

    private final RaftNodeConfig config;
    private final Environment environment;
    private final ObservedCore core;
    private final Raft raft;
    private final LogWriter writer;
    private final Applier<R> applier;
    private final ApplyQueue<R> applyQueue;
    private final SnapshotLoop<R> snapshots;
    private final UnfinishedWrites unfinishedWrites;
    private final AckPolicy acks;
    private final ClientRequests<R> requests;
    private final LeaderTracker leadership;
    private final LogCompaction compaction;
    private final DiskSpace space;
    private final AnnouncedMembers members;
    private final Lag lag = new Lag();
    private final LostEntries lostEntries;
    private final Participation participation;
    private final Removals removals;
    private final Listeners listeners;
    private final Loop loop;
    private final DurableLog log;
    private final Pacing pacing;

    /** From peers; what does not fit is dropped. A flood of client requests cannot crowd out the majority's responses. */
    private final ArrayBlockingQueue<Message> inbox = new ArrayBlockingQueue<>(16 * 1024);

    private final List<Message> arrived = new ArrayList<>();

    /** From this node's other loops. Bounded by the work that this loop has given them. */
    private final ConcurrentLinkedQueue<Runnable> completions = new ConcurrentLinkedQueue<>();

    /** The highest commit index that the core has reported. Entries up to here may be applied. */
    private long commitIndex;

    /** Whether the state machine was asked to make its state durable and has not finished yet. */
    private boolean persisting;

    /**
     * A turn with more bytes to write than this passes them to the disk in parts, each of which is acknowledged
     * separately.
     */
    private final long maxBytesPerFsync;

    /** Bytes received from peers in this turn and not yet passed to the disk. */
    private long unwrittenBytes;

    private volatile RaftStatus status;

    ConsensusLoop(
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
                now - config.headStartNanos(environment));
        this.core = new ObservedCore(raft, environment.observer(), now);
        this.loop = environment.newLoop("raft-consensus", new FailStop(this, onFailure));
        var hosting = Hosting.of(environment, storage, raft, core, metrics, now);
        this.log = hosting.log();
        this.pacing = hosting.pacing();
        this.maxBytesPerFsync = APPENDS_PER_FSYNC * config.raft().windows().maxAppendBytes();
        this.space = new DiskSpace(storage.freeSpace(), stateMachine::mayUseReserve, config, raft, environment);
        this.writer = new LogWriter(storage, log, maxBytesPerFsync, environment, raft.self(), this, onFailure);
        this.unfinishedWrites = new UnfinishedWrites(writer::submit);
        this.acks = new AckPolicy(config.raft().heartbeatInterval(), environment.transport()::send);
        this.applier = new Applier<>(
                stateMachine,
                appliedIndex,
                config.raft().windows().cacheBytes(),
                environment,
                metrics,
                loop::wake,
                onFailure);
        this.removals = new Removals(raft);
        this.listeners = new Listeners(environment, raft, applier);
        this.applyQueue = new ApplyQueue<>(raft.log(), appliedIndex, raft.self(), applier, writer, removals);
        this.snapshots = new SnapshotLoop<>(
                stateMachine, applier, config.snapshots(), storage.freeSpace(), environment, this, metrics, onFailure);
        this.requests = new ClientRequests<>(config, raft, environment, applier, this::step);
        this.leadership = new LeaderTracker(raft, metrics);
        this.lostEntries = new LostEntries(raft, metrics);
        this.compaction = new LogCompaction(config, raft, storage, space, this::step);
        this.status = RaftStatus.of(raft, applier.appliedIndex());
        this.participation = new Participation(
                environment.transport(),
                now,
                raft.self(),
                raft.configuration(),
                storage.participants(),
                removals,
                () -> status,
                writer::submit,
                loop::takeTurn,
                onFailure);
        this.members = new AnnouncedMembers(
                raft.self(),
                environment.transport(),
                config.addresses(),
                changed -> metrics.observePeers(changed, this::status, environment::nanoTime));
        metrics.observe(this::status);
        metrics.pendingProposals(requests::pendingProposals);
        metrics.queue("messages", inbox::size);
        metrics.queue("requests", requests::waiting);
        metrics.queue("writes", writer::waiting);
        metrics.queue("batches", applier::waiting);
    }

    void start() {
        members.observe(raft.log().configuration());
        applier.loop().start();
        writer.start(loop::wake);
        snapshots.loop().start();
        loop.start();
        participation.start(this::receive, snapshots::receive);
    }

    private void receive(Message message) {
        if (inbox.offer(message)) {
            loop.takeTurn();
        }
    }

    Participation participation() {
        return participation;
    }

    /** Accepts a client's request; returns false if too many are waiting already. */
    boolean take(ClientRequests.Arrival<R> request) {
        boolean taken = requests.offer(request);
        if (taken) {
            loop.takeTurnAfterwards();
        }
        return taken;
    }

    void addListener(RaftListener listener) {
        listeners.add(listener);
        loop.wake();
    }

    /** Makes the state durable now, and then compacts the log. Any thread may call it. */
    void persist() {
        snapshots.persist();
    }

    CompletableFuture<List<LogEntry>> readLog(long fromIndex, long maxBytes) {
        var job = new LogWriter.Job.ReadForOwner(fromIndex, maxBytes, new CompletableFuture<>());
        complete(() -> writer.submit(job));
        return job.entries();
    }

    /** The status as of the last turn, with the current applied index. */
    @Override
    public RaftStatus status() {
        return status.withAppliedIndex(applier.appliedIndex());
    }

    long term() {
        return status.term();
    }

    /** See {@link RaftNode#diskShortage()}. */
    String diskShortage() {
        return space.shortage();
    }

    long entriesBehind() {
        return lag.entries(applier.appliedIndex(), environment.nanoTime());
    }

    Set<Long> peersWithLostEntries() {
        return lostEntries.peers(status, environment.nanoTime());
    }

    /** See {@link RaftNode#diskNanos()}. */
    long diskNanos() {
        return log.fsyncNanos();
    }

    Raft raft() {
        return raft;
    }

    ClientRequests<R> requests() {
        return requests;
    }

    /** Stops the loops in the order of the pipeline, and fails all requests that are still waiting. */
    void close(RaftException.Stopped reason) {
        loop.close();
        status = status.afterStop();
        listeners.close();
        writer.close();
        requests.stop(reason); // before the loops that wait for the state machine, which may block
        snapshots.loop().close();
        applier.loop().close();
        applier.stop();
        snapshots.stop(); // last, because closing a snapshot of the state machine may throw
    }

    // Called by the log writer.

    @Override
    public void finishedWrites(int count, List<Message> toSelf) {
        complete(() -> {
            long install = unfinishedWrites.finish(count);
            acks.hearDisk(environment.nanoTime());
            if (install > 0) {
                snapshots.install(install);
            }
            toSelf.forEach(message -> step(new Input.MessageReceived(message)));
        });
    }

    @Override
    public void report(Input input) {
        complete(() -> step(input));
    }

    @Override
    public void readToApply(List<LogEntry> entries) {
        complete(() -> applyQueue.fetched(entries, requests));
    }

    // Called by the snapshot loop.

    @Override
    public void persisted(long index) {
        complete(() -> {
            persisting = false;
            compaction.compact(index);
        });
    }

    @Override
    public void snapshotArrived(InstallSnapshot request) {
        complete(() -> {
            long logStart = raft.log().firstIndex() - 1;
            step(new Input.MessageReceived(request));
            boolean wanted = raft.log().firstIndex() - 1 > logStart;
            if (wanted) {
                applyQueue.beginInstall(raft.log().firstIndex() - 1, requests);
            } else {
                snapshots.notNeeded(request);
            }
        });
    }

    @Override
    public void snapshotInstalled() {
        complete(applyQueue::installed);
    }

    private void complete(Runnable completion) {
        completions.add(completion);
        loop.takeTurn();
    }

    @Override
    public long run(long now) {
        pacing.beginTurn(now);
        for (Runnable completion = completions.poll(); completion != null; completion = completions.poll()) {
            completion.run();
        }
        inbox.drainTo(arrived);
        for (Message message : arrived) {
            stepFromPeer(message, now);
        }
        arrived.clear();
        requests.takeArrivals(now, space);
        if (!participation.hasBegun()) {
            requests.expire(now);
            return Math.min(participation.remind(now), requests.nextDeadline());
        }
        boolean isBusy = requests.pending() > 0 || !unfinishedWrites.isEmpty() || !space.takesWrites();
        boolean quiesces = pacing.quiesces(now, isBusy);
        writer.watchSpace(!quiesces);
        if (!quiesces && now >= raft.nextDeadline()) {
            step(new Input.Tick());
        }
        if (!quiesces && space.isTimeToHandOver(now)) {
            step(new Input.TransferRequested(0));
        }
        switch (leadership.observe()) {
            case SAME -> {}
            case FOUND -> requests.retryRefused();
            case LOST -> {
                // Requests whose entries can be applied now still succeed.
                carryOut(core.takeEffects(), now);
                requests.loseLeader(leadership.loss(), now);
                requests.retryRefused();
            }
        }
        requests.expire(now);
        while (requests.submit(now, maxBytesPerFsync)) {
            replicate(now);
        }
        replicate(now);
        members.observe(raft.log().configuration());
        participation.observe(raft.log());
        status = RaftStatus.of(raft, applier.appliedIndex());
        lag.observe(status.commitIndex(), status.appliedIndex(), now);
        boolean isRemoved = removals.includesSelf();
        requests.setRemoved(isRemoved);
        listeners.observe(status, isRemoved);
        return quiesces ? WHEN_WOKEN : Math.min(raft.nextDeadline(), requests.nextDeadline());
    }

    private void stepFromPeer(Message message, long now) {
        lag.hear(message);
        Message admitted = lostEntries.hear(message, now) ? space.admit(message) : null;
        if (admitted == null) {
            return;
        }
        step(new Input.MessageReceived(admitted));
        unwrittenBytes += admitted.payloadBytes();
        if (unwrittenBytes >= maxBytesPerFsync) {
            replicate(now);
        }
    }

    private void replicate(long now) {
        unwrittenBytes = 0;
        core.replicate(environment.nanoTime());
        carryOut(core.takeEffects(), now);
    }

    private void step(Input input) {
        long now = environment.nanoTime();
        pacing.notice(input, now);
        core.step(now, input);
    }

    private void carryOut(Effects effects, long now) {
        effects.messages().forEach(environment.transport()::send);
        if (unfinishedWrites.isEmpty()) {
            acks.hearDisk(now);
        }
        boolean isDiskIdle = effects.writes().isEmpty() && unfinishedWrites.isEmpty();
        unfinishedWrites.begin(effects.writes(), acks.thoseThatWait(effects.messagesWhenDurable(), isDiskIdle, now));
        for (Effects.ReadEntries request : effects.entriesToRead()) {
            writer.submit(new LogWriter.Job.ReadForPeer(request));
        }
        if (effects.snapshotWanted()) {
            snapshots.take(raft.log().firstIndex() - 1);
        }
        for (InstallSnapshot request : effects.snapshotsToSend()) {
            snapshots.send(request, now);
        }
        requests.carryOut(effects, now, space);
        commitIndex = Math.max(commitIndex, effects.commitIndex());
        applyQueue.handOver(Math.min(commitIndex, unfinishedWrites.lastIndexNotCovered()), requests);
        if (!persisting && applyQueue.isTimeToPersist(config.persistEvery())) {
            persisting = true;
            snapshots.persist();
        }
    }
}
