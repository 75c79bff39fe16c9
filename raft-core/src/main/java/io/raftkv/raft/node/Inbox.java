package io.raftkv.raft.node;

import io.raftkv.raft.core.ForwardedChange;
import io.raftkv.raft.core.ForwardedProposals;
import io.raftkv.raft.core.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.function.Consumer;

/**
 * The messages from peers that wait for the consensus loop. They are separate from client requests, so that a flood of
 * those cannot crowd out the responses that a leader needs from its majority.
 */
final class Inbox {

    private static final int MAX_WAITING_MESSAGES = 16 * 1024;

    private final ArrayBlockingQueue<Message> messages = new ArrayBlockingQueue<>(MAX_WAITING_MESSAGES);
    private final List<Message> drained = new ArrayList<>();
    private final Gathering gathering;

    /** Forwarded proposals that wait for the next batch. {@link Gathering} bounds them. */
    private final List<Message> gathered = new ArrayList<>();

    private int gatheredProposals;
    private long gatheredBytes;

    Inbox(Gathering gathering) {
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

    /** Passes the waiting messages on, except for proposals that may be gathered. */
    void deliver(Consumer<Message> step) {
        boolean gathers = gathering.isPossible() || !gathered.isEmpty();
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
                step.accept(message);
            }
        }
        drained.clear();
    }

    /**
     * Passes the gathered proposals on, unless they should wait for more.
     *
     * @param ownProposals how many proposals of this server's own clients are ready
     * @return whether they go on waiting, and those of this server's clients should, too
     */
    boolean gathers(long now, int ownProposals, Consumer<Message> step) {
        if (gathering.goesOn(now, gatheredProposals + ownProposals, gatheredBytes)) {
            return true;
        }
        gathered.forEach(step);
        gathered.clear();
        gatheredProposals = 0;
        gatheredBytes = 0;
        return false;
    }
}
