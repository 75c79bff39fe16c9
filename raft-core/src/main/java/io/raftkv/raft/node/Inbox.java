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
    private final Pacing pacing;
    private final ObjLongConsumer<Message> step;

    /** Forwarded proposals that wait for the next batch. {@link ProposalBatcher} bounds them. */
    private final List<Message> heldBack = new ArrayList<>();

    private int heldBackProposals;
    private long heldBackBytes;

    /** Passes the messages to {@code step}, with the time of the turn. */
    Inbox(Pacing pacing, ObjLongConsumer<Message> step) {
        this.step = step;
        this.pacing = pacing;
    }

    /** Returns false if the message does not fit and is dropped, as by a network. Any thread may call it. */
    boolean offer(Message message) {
        return messages.offer(message);
    }

    /** The number of messages that have arrived since the last turn. Any thread may call it. */
    int waiting() {
        return messages.size();
    }

    boolean hasHeldBack() {
        return !heldBack.isEmpty();
    }

    /** Passes the waiting messages on, except for proposals that may be held back. */
    void deliver(long now) {
        boolean holdsBack = pacing.mayHoldBack() || hasHeldBack();
        messages.drainTo(drained);
        for (Message message : drained) {
            // Changes are numbered together with proposals, and must not overtake them.
            if (holdsBack && (message instanceof ForwardedProposals || message instanceof ForwardedChange)) {
                heldBack.add(message);
                heldBackProposals += message instanceof ForwardedProposals each
                        ? Math.max(1, each.proposals().size())
                        : 1;
                heldBackBytes += message.payloadBytes();
            } else {
                step.accept(message, now);
            }
        }
        drained.clear();
    }

    /**
     * Passes the proposals on that were held back, unless they should wait for more.
     *
     * @param own the requests of this server's own clients
     * @return whether they go on waiting, and the own proposals should, too
     */
    boolean holdsBack(long now, ClientRequests<?> own) {
        if (pacing.holdsBack(now, heldBackProposals + own.readyProposals(), heldBackBytes + own.proposedBytes())) {
            return true;
        }
        for (Message message : heldBack) {
            step.accept(message, now);
        }
        heldBack.clear();
        heldBackProposals = 0;
        heldBackBytes = 0;
        return false;
    }
}
