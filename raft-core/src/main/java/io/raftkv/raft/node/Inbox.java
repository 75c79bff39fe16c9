package io.raftkv.raft.node;

import io.raftkv.raft.core.ForwardedChange;
import io.raftkv.raft.core.ForwardedProposals;
import io.raftkv.raft.core.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.function.ObjLongConsumer;

/**
 * The messages from peers that wait for the consensus loop. They are separate from client requests, so that a flood of
 * those cannot crowd out the responses that a leader needs from its majority.
 */
final class Inbox {

    private static final int MAX_WAITING_MESSAGES = 16 * 1024;

    private final ArrayBlockingQueue<Message> messages = new ArrayBlockingQueue<>(MAX_WAITING_MESSAGES);
    private final List<Message> drained = new ArrayList<>();
    private final Gathering gathering;
    private final ObjLongConsumer<Message> step;

    /** Forwarded proposals that wait for the next batch. {@link Gathering} bounds them. */
    private final List<Message> gathered = new ArrayList<>();

    private int gatheredProposals;
    private long gatheredBytes;

    /** Passes the messages to {@code step}, with the time of the turn. */
    Inbox(Gathering gathering, ObjLongConsumer<Message> step) {
        this.step = step;
        this.gathering = gathering;
    }

    /** Returns false if the message does not fit and is dropped, as by a network. Any thread may call it. */
    boolean offer(Message message) {
        return messages.offer(message);
    }

    /** The number of messages that have arrived since the last turn. Any thread may call it. */
    int waiting() {
        return messages.size();
    }

    boolean hasGathered() {
        return !gathered.isEmpty();
    }

    /** Passes the waiting messages on, except for proposals that may be gathered. */
    void deliver(long now) {
        boolean gathers = gathering.isPossible() || hasGathered();
        messages.drainTo(drained);
        for (Message message : drained) {
            // Changes are numbered together with proposals, and must not overtake them.
            if (gathers && (message instanceof ForwardedProposals || message instanceof ForwardedChange)) {
                gathered.add(message);
                gatheredProposals += message instanceof ForwardedProposals each
                        ? Math.max(1, each.proposals().size())
                        : 1;
                gatheredBytes += message.payloadBytes();
            } else {
                step.accept(message, now);
            }
        }
        drained.clear();
    }

    /**
     * Passes the gathered proposals on, unless they should wait for more.
     *
     * @param own the requests of this server's own clients
     * @return whether they go on waiting, and the own proposals should, too
     */
    boolean gathers(long now, ClientRequests<?> own) {
        if (gathering.goesOn(now, gatheredProposals + own.readyProposals(), gatheredBytes + own.proposedBytes())) {
            return true;
        }
        for (Message message : gathered) {
            step.accept(message, now);
        }
        gathered.clear();
        gatheredProposals = 0;
        gatheredBytes = 0;
        return false;
    }
}
