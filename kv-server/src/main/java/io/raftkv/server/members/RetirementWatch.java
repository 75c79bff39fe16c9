package io.raftkv.server.members;

import io.raftkv.raft.internal.node.LeaderTransfer;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.server.state.MvccStore;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that this member is about to be removed. The log announces a removal a moment in advance, which leaves time
 * to finish open requests and to transfer the leadership. If the server is still a member after some seconds, the
 * removal was refused, and the server accepts requests again.
 */
public final class RetirementWatch {

    private static final Logger LOG = LoggerFactory.getLogger(RetirementWatch.class);

    /**
     * Lets the member that proposed the announcement learn its outcome before the leader changes. Much shorter than
     * {@link MemberChanges#NOTICE}.
     */
    private static final Duration BEFORE_HANDOVER = Duration.ofMillis(40);

    private static final Duration AT_MOST = Duration.ofSeconds(5);

    private final RaftNode<?> node;
    private final MvccStore store;
    private final LeaderTransfer handover;
    private final LongSupplier clock;
    private volatile boolean isRetiring;

    private volatile long retiringSince;
    private boolean wasRetired;

    public RetirementWatch(RaftNode<?> node, MvccStore store, LeaderTransfer handover, LongSupplier clock) {
        this.node = node;
        this.store = store;
        this.handover = handover;
        this.clock = clock;
    }

    /**
     * Listens to the store. Ignores an announcement from before the start of this server, whose removal was refused.
     */
    public synchronized void start() {
        store.onRetirement(this::look);
        wasRetired = isRetired();
    }

    /** Whether this member is about to be removed. Safe for use by any thread. */
    public boolean isRetiring() {
        if (isRetiring
                && clock.getAsLong() - retiringSince > AT_MOST.toNanos()
                && node.status().configuration().contains(node.status().self())) {
            isRetiring = false;
            LOG.info("this member was not removed from the cluster, accepting requests again");
        }
        return isRetiring;
    }

    private synchronized void look() {
        if (!wasRetired && isRetired()) {
            LOG.info("this member is about to be removed from the cluster, rejecting new requests");
            wasRetired = true;
            retiringSince = clock.getAsLong();
            isRetiring = true;
            var _ = Pause.of(BEFORE_HANDOVER).thenRun(handover::begin);
        }
    }

    private boolean isRetired() {
        return store.retiredMembers().contains(node.status().self());
    }
}
