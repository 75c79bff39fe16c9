package io.raftkv.raft.internal.node.request;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.Input;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.core.Proposal;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.internal.node.interceptor.DiskSpace;
import io.raftkv.raft.internal.node.status.LeaderTracker;
import io.raftkv.raft.node.Environment;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.RaftNodeConfig;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The requests of this server's clients, from their arrival until the core or the applier has an answer. Any thread may
 * call {@link #offer}; all other methods belong to the consensus loop.
 */
public final class ClientRequests<R> {

    /** A request that has arrived. */
    public sealed interface Arrival<R> {
        /** Completed with the result. */
        CompletableFuture<?> answer();

        record OfProposal<R>(ByteBuffer payload, CompletableFuture<R> answer) implements Arrival<R> {}

        record OfRead<R>(CompletableFuture<Long> answer, boolean isQuery) implements Arrival<R> {}

        record OfChange<R>(MembershipChange change, CompletableFuture<Configuration> answer) implements Arrival<R> {}

        record OfTransfer<R>(long target, CompletableFuture<Long> answer) implements Arrival<R> {}
    }

    private final RaftNodeConfig config;
    private final Raft raft;
    private final DiskSpace space;
    private final GrantedReads applier;
    private final Consumer<Input> step;

    /** The target of a transfer to any voter at a given time; 0 lets the core choose. */
    private final LongUnaryOperator successor;

    /**
     * Twice the number of bytes that a leader may hold uncommitted. The core's windows do not cover proposals that wait
     * for a leader or for the state machine, so they need this limit.
     */
    private final long maxPendingBytes;

    /** Bounded; requests that do not fit are refused. */
    private final ArrayBlockingQueue<Arrival<R>> arrivals;

    private final List<Arrival<R>> drained = new ArrayList<>();
    private final PendingProposals<R> proposals;
    private final PendingReads reads;
    private final PendingChanges changes = new PendingChanges();
    private final PendingTransfer transfer;
    private boolean isRemoved;
    private boolean mustResend;
    private volatile long waitingSince = Long.MAX_VALUE;

    public ClientRequests(
            RaftNodeConfig config,
            Raft raft,
            Environment environment,
            GrantedReads applier,
            DiskSpace space,
            LongUnaryOperator successor,
            Consumer<Input> step) {
        this.space = space;
        this.successor = successor;
        this.config = config;
        this.raft = raft;
        this.applier = applier;
        this.step = step;
        this.maxPendingBytes = 2 * config.raft().windows().maxUncommittedBytes();
        this.arrivals = new ArrayBlockingQueue<>(config.maxPendingRequests());
        long timeoutNanos = config.requestTimeout().toNanos();
        this.proposals = new PendingProposals<>(
                environment.random().nextLong(),
                timeoutNanos,
                config.raft().heartbeatInterval().toNanos());
        this.reads = new PendingReads(
                environment.random().nextLong(),
                timeoutNanos,
                config.raft().electionTimeout().toNanos());
        this.transfer = new PendingTransfer(raft);
    }

    /** Returns false if too many requests are waiting already. */
    public boolean offer(Arrival<R> request) {
        return arrivals.offer(request);
    }

    /** The number of requests that have arrived and that the loop has not taken yet. */
    public int waiting() {
        return arrivals.size();
    }

    /** The number of proposals that are not committed yet. Other threads may see an older number; meant for metrics. */
    public int pendingProposals() {
        return proposals.size();
    }

    /**
     * When the oldest proposal or read arrived that the leader has not answered, in nanoseconds; {@code Long.MAX_VALUE} if there is none.
     * Any thread may call it.
     */
    public long waitingSince() {
        return waitingSince;
    }

    /** Updates {@link #waitingSince} at the end of a turn. */
    public void publish() {
        long deadline = Math.min(proposals.firstDeadline(), reads.firstDeadline());
        waitingSince = deadline == Long.MAX_VALUE
                ? deadline
                : deadline - config.requestTimeout().toNanos();
    }

    public RaftException overloaded() {
        return new RaftException.Overloaded(
                "more than " + config.maxPendingRequests() + " requests are waiting on this server; try again later");
    }

    /** Takes the requests that have arrived since the last turn. Refuses writes if the disk has no free space for them. */
    public void takeArrivals(long now) {
        arrivals.drainTo(drained);
        for (Arrival<R> arrival : drained) {
            if (isRemoved) {
                arrival.answer().completeExceptionally(removed());
            } else if (tooManyPending()) {
                arrival.answer().completeExceptionally(overloaded());
            } else {
                take(arrival, now);
            }
        }
        drained.clear();
    }

    private void take(Arrival<R> arrival, long now) {
        switch (arrival) {
            case Arrival.OfProposal<R>(var payload, var answer) -> {
                if (!space.takes(payload)) {
                    answer.completeExceptionally(space.diskFull());
                } else if (proposals.bytes() >= maxPendingBytes) {
                    answer.completeExceptionally(new RaftException.Overloaded("proposals of " + proposals.bytes()
                            + " bytes are waiting on this server; try again later"));
                } else {
                    proposals.add(payload, answer, now);
                }
            }
            case Arrival.OfRead<R>(var answer, boolean isQuery) -> reads.add(answer, isQuery, now);
            case Arrival.OfChange<R>(var change, var answer) ->
                changes.add(change, answer, now + config.requestTimeout().toNanos());
            case Arrival.OfTransfer<R>(long target, var answer) -> {
                step.accept(new Input.TransferRequested(target == 0 ? successor.applyAsLong(now) : target));
                transfer.add(new PendingTransfer.Waiting(
                        target, answer, now + config.requestTimeout().toNanos()));
            }
        }
    }

    private boolean tooManyPending() {
        return pending() >= config.maxPendingRequests();
    }

    /** The number of requests that wait for the core, and of reads that wait for the applier. */
    public int pending() {
        return proposals.size() + reads.size() + changes.size() + transfer.size() + applier.waitingReaders();
    }

    /**
     * Passes the waiting requests to the core if there is a leader.
     *
     * @param maxBytes approximate limit for the bytes of proposals passed on by this call
     * @return whether more proposals may be ready
     */
    public boolean submit(long now, long maxBytes) {
        mustResend = false;
        transfer.check(now);
        proposals.refuseDeposed(raft.isLeader() ? raft.currentTerm() : 0);
        if (raft.leader() == 0 || raft.isHandingOver()) {
            return false;
        }
        List<Proposal> ready = proposals.takeHeld(raft.currentTerm(), now, maxBytes);
        if (!ready.isEmpty()) {
            step.accept(new Input.Proposed(ready));
        }
        if (reads.hasWaiting()) {
            step.accept(new Input.ReadRequested(reads.ask(now)));
        }
        changes.submit(proposals::nextNumber, step);
        return !ready.isEmpty() && proposals.held() > 0;
    }

    /** Passes the core's answers on to the waiting requests. */
    public void carryOut(Effects effects, long now) {
        transfer.refuse(effects.refusedTransfers());
        for (Effects.Refused refused : effects.refusals()) {
            switch (refused) {
                case Effects.Refused.ProposalRefused(long number, var refusal) -> {
                    if (!changes.refuse(number, refusal)) {
                        proposals.refuse(number, refusal, now, space::refusal);
                    }
                }
                case Effects.Refused.ReadRefused(long readId, var refusal) -> reads.refuse(readId, now);
            }
        }
        for (Effects.GrantedRead granted : effects.grantedReads()) {
            @Nullable List<PendingReads.PendingRead> served = reads.grant(granted.readId());
            if (served != null) {
                applier.read(new GrantedReads.Readers(granted.readIndex(), served));
            }
        }
    }

    /**
     * An entry that this server proposed is about to be applied. Returns the future for its command's result, or null if
     * no client waits for one.
     */
    public @Nullable CompletableFuture<R> committed(LogEntry entry) {
        if (entry.type() == EntryType.CONFIGURATION) {
            changes.complete(entry.proposal(), Configuration.decode(entry.payload()));
        }
        return entry.type() == EntryType.COMMAND ? proposals.remove(entry.proposal()) : null;
    }

    /** Called when all entries up to an entry of {@code term} have been passed to {@link #committed}, or replaced by a snapshot. */
    public void commitTerm(long term) {
        int held = proposals.held();
        proposals.commitTerm(term);
        mustResend |= proposals.held() > held;
    }

    /** Whether the log has shown since the last {@link #submit} that proposals to a former leader were lost. */
    public boolean mustResend() {
        return mustResend;
    }

    /** A snapshot replaces entries that were not passed to {@link #committed}. */
    public void installSnapshot() {
        proposals.installSnapshot();
    }

    /**
     * The leader that the requests were sent to no longer leads. Proposals wait until their timeout, because the log of the next leader
     * shows their outcome. Only a leader that has lost its majority fails them, because it is unlikely to hear from its successor.
     * Changes keep waiting if the leader has removed itself, because it steps down before its followers learn of the commit.
     */
    public void loseLeader(LeaderTracker.Loss loss) {
        if (loss == LeaderTracker.Loss.STEPPED_DOWN) {
            proposals.loseLeader();
        }
        reads.loseLeader();
        if (loss != LeaderTracker.Loss.REMOVED_ITSELF) {
            changes.loseLeader();
        }
    }

    /**
     * There may be a leader again. If it is the same one, the proposals that were sent to it may have been lost on the way. They are
     * sent again with the same numbers, which a leader accepts only once.
     */
    public void findLeader() {
        proposals.retryRefused();
        List<Proposal> unanswered = proposals.sentIn(raft.currentTerm());
        if (raft.leader() != 0 && !unanswered.isEmpty()) {
            step.accept(new Input.Proposed(unanswered));
        }
    }

    /** Refused proposals may be tried again at once, because there may be a new leader. */
    public void retryRefused() {
        proposals.retryRefused();
    }

    /** Fails the requests whose time is up. */
    public void expire(long now) {
        proposals.expire(now);
        reads.expire(now);
        changes.expire(now);
        applier.expireReaders(now);
    }

    /** When this loop must run again for client requests, in nanoseconds. */
    public long nextDeadline() {
        return Math.min(
                Math.min(changes.nextDeadline(), proposals.nextDeadline()),
                Math.min(reads.nextDeadline(), applier.nextDeadline()));
    }

    /** Fails all remaining requests. Called when the loop has stopped. */
    public void stop(RaftException.Stopped reason) {
        refuseArrivals(reason);
        failPending(reason);
        transfer.stop();
        applier.failReaders(reason);
    }

    /** Called in each turn. While this server is removed, requests do not wait for a leader that will never answer. */
    public void setRemoved(boolean nowRemoved) {
        if (nowRemoved && !isRemoved) {
            failPending(removed());
        }
        isRemoved = nowRemoved;
    }

    private void failPending(RaftException.Stopped reason) {
        proposals.stop(reason);
        reads.stop(reason);
        changes.stop(reason);
    }

    private RaftException.Removed removed() {
        return new RaftException.Removed("server " + Long.toHexString(raft.self()) + " was removed from the cluster");
    }

    /** Fails the requests that arrived after the last turn. Any thread may call it once the node is closed. */
    public void refuseArrivals(RaftException reason) {
        List<Arrival<R>> late = new ArrayList<>();
        arrivals.drainTo(late);
        late.forEach(arrival -> arrival.answer().completeExceptionally(reason));
    }
}
