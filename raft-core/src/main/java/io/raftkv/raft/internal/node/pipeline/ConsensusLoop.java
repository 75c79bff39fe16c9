package io.raftkv.raft.internal.node.pipeline;

import io.raftkv.raft.core.Input;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.internal.node.interceptor.Interceptors;
import io.raftkv.raft.internal.node.request.ClientRequests;
import io.raftkv.raft.internal.node.status.LeaderTracker;
import io.raftkv.raft.internal.node.status.ObservedCore;
import io.raftkv.raft.internal.node.status.StatusPublisher;
import io.raftkv.raft.node.LoopBody;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The first stage of the pipeline, and the only one that uses {@link Raft}. {@link #run} is one turn: it passes all queued inputs to
 * the core, one at a time, and then hands the core's effects to the other stages.
 */
final class ConsensusLoop<R> implements LoopBody {

    private final Raft raft;
    private final ObservedCore core;
    private final Inbox inbox;
    private final ClientRequests<R> requests;
    private final Interceptors interceptors;
    private final EffectDispatcher<R> dispatcher;
    private final LeaderTracker leadership;
    private final StatusPublisher status;
    private final LongSupplier clock;
    private final List<Message> arrived = new ArrayList<>();

    /** A turn that has more bytes to write passes them to the disk in parts, so that the first ones are acknowledged sooner. */
    private final long maxBytesPerFsync;

    /** Bytes received from peers in this turn and not yet passed to the disk. */
    private long unwrittenBytes;

    ConsensusLoop(Pipeline<R> parts) {
        this.raft = parts.raft;
        this.core = parts.core;
        this.inbox = parts.inbox;
        this.requests = parts.requests;
        this.interceptors = parts.interceptors;
        this.dispatcher = parts.dispatcher;
        this.leadership = parts.leadership;
        this.status = parts.status;
        this.clock = parts.environment::nanoTime;
        this.maxBytesPerFsync = parts.maxBytesPerFsync;
    }

    @Override
    public long run(long now) {
        takeInputs(now);
        if (!interceptors.takesPart()) {
            requests.expire(now);
            return Math.min(interceptors.awaitParticipation(now), requests.nextDeadline());
        }
        boolean hasTimers = interceptors.timers(now, requests.pending() > 0 || dispatcher.isWriting());
        dispatcher.watchFreeSpace(hasTimers);
        followLeaderChange(now);
        requests.expire(now);
        do {
            while (requests.submit(now, maxBytesPerFsync)) {
                sendWriteAndApply(now);
            }
            sendWriteAndApply(now);
        } while (requests.mustResend());
        publish(now);
        return hasTimers ? Math.min(interceptors.nextTimer(), requests.nextDeadline()) : WHEN_WOKEN;
    }

    /** Steps the core with the results of the other stages and the messages of peers, and takes the new requests of clients. */
    private void takeInputs(long now) {
        interceptors.beginTurn(now);
        inbox.runCompletions();
        inbox.drainMessagesTo(arrived);
        for (Message message : arrived) {
            stepFromPeer(message, now);
        }
        arrived.clear();
        inbox.drainSuspectsTo(interceptors::peerUnreachable); // after a dead leader's last messages
        requests.takeArrivals(now);
    }

    private void stepFromPeer(Message message, long now) {
        status.onMessage(message);
        Message admitted = interceptors.inbound(message, now);
        if (admitted == null) {
            return;
        }
        step(new Input.MessageReceived(admitted));
        unwrittenBytes += admitted.payloadBytes();
        if (unwrittenBytes >= maxBytesPerFsync) {
            sendWriteAndApply(now);
        }
    }

    private void followLeaderChange(long now) {
        switch (leadership.observe()) {
            case SAME -> {}
            case FOUND -> requests.findLeader();
            case LOST -> {
                // Requests whose entries can be applied now still succeed.
                dispatcher.dispatch(core.takeEffects(), now);
                requests.loseLeader(leadership.loss());
                requests.retryRefused();
            }
        }
    }

    private void sendWriteAndApply(long now) {
        unwrittenBytes = 0;
        core.replicate(clock.getAsLong());
        dispatcher.dispatch(core.takeEffects(), now);
    }

    private void publish(long now) {
        status.announceMembers();
        interceptors.endTurn(raft.log());
        boolean isRemoved = status.isRemoved();
        requests.setRemoved(isRemoved);
        requests.publish();
        status.publish(now, isRemoved);
    }

    /** Passes one input to the core. Its effects are collected until the next dispatch. */
    void step(Input input) {
        long now = clock.getAsLong();
        interceptors.beforeStep(input, now);
        core.step(now, input);
    }
}
