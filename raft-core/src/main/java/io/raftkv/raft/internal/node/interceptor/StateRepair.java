package io.raftkv.raft.internal.node.interceptor;

import io.raftkv.raft.core.AppendEntries;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.Notice;
import io.raftkv.raft.core.Raft;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Lets a follower whose state differs from that of a majority ask its leader for a snapshot. The follower's log is intact, so it
 * goes on voting and replicating, and neither core knows of the request. A leader whose own state differs sends nothing, and hands over.
 */
public final class StateRepair {
    private final Raft raft;
    private final BooleanSupplier needsSnapshot;
    private final LongConsumer sendSnapshot;
    private final Consumer<Message> network;

    private long nextNotice = Long.MIN_VALUE;

    /**
     * @param needsSnapshot whether this server's state must be replaced, and no snapshot is arriving
     * @param sendSnapshot begins to send a snapshot to a follower
     */
    public StateRepair(Raft raft, BooleanSupplier needsSnapshot, LongConsumer sendSnapshot, Consumer<Message> network) {
        this.raft = raft;
        this.needsSnapshot = needsSnapshot;
        this.sendSnapshot = sendSnapshot;
        this.network = network;
    }

    /** Must be called with each message from a peer. Returns whether the core should get it. */
    boolean admits(Message message, long now) {
        if (message instanceof Notice notice && notice.kind() == Notice.Kind.STATE_DIFFERS) {
            if (raft.isLeader() && raft.configuration().contains(message.from())) {
                sendSnapshot.accept(message.from());
            }
            return false;
        }
        if (message instanceof AppendEntries && now >= nextNotice && needsSnapshot.getAsBoolean()) {
            nextNotice = now + raft.config().electionTimeout().toNanos();
            network.accept(Notice.inResponseTo(message, Notice.Kind.STATE_DIFFERS));
        }
        return true;
    }
}
