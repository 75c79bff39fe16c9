package io.raftkv.raft.internal.node.snapshot;

import io.raftkv.raft.core.InstallSnapshot;
import io.raftkv.raft.internal.storage.FreeSpace;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.node.RaftStatus;
import io.raftkv.raft.node.StateMachine;
import io.raftkv.raft.node.StoredStateMachine;
import io.raftkv.raft.snapshot.SnapshotPart;
import io.raftkv.raft.snapshot.SnapshotReceiver;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.raft.transport.Transport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives snapshots from other servers (P Figure 13, 2. to 4.): accepts or declines offers, and receives one snapshot
 * at a time.
 *
 * <p>After a snapshot is complete, no other one is received until the core has decided about it, and until it is
 * installed if the log now begins after it. Another snapshot would overwrite the data that the log relies on.
 *
 * <p>A state that differs from that of a majority is also replaced by a snapshot whose entries the log has.
 */
final class IncomingSnapshots {

    /** The name is part of the log format. */
    private static final Logger LOG = LoggerFactory.getLogger("io.raftkv.raft.node.IncomingSnapshots");

    /** The state of the current snapshot. */
    private enum Inbox {
        /** Chunks are accepted. */
        OPEN,
        /** A snapshot is complete, and the core has not decided about it. */
        DECIDING,
        /** A snapshot is being installed. */
        INSTALLING
    }

    /**
     * A snapshot and its latest offer. Another leader, or the same leader in a later term, may continue a transfer that
     * an earlier one began.
     */
    private record Incoming(SnapshotPart.Offer offer, SnapshotReceiver receiver, boolean isForRepair) {
        long missingBytes() {
            return offer.manifest().totalBytes() - receiver.offset();
        }
    }

    private final StateMachine<?> stateMachine;
    private final FreeSpace space;
    private final Transport transport;
    private final SnapshotLoop.Listener listener;
    private final long timeoutNanos;

    private volatile @Nullable Incoming incoming;

    private Inbox inbox = Inbox.OPEN;
    private long heardAt;

    IncomingSnapshots(
            StateMachine<?> stateMachine,
            FreeSpace space,
            Transport transport,
            SnapshotLoop.Listener listener,
            RaftNodeConfig.Snapshots config) {
        this.stateMachine = stateMachine;
        this.space = space;
        this.transport = transport;
        this.listener = listener;
        this.timeoutNanos = OutgoingSnapshots.keptNanos(config);
    }

    /** Another server offers a snapshot. */
    void offered(SnapshotPart.Offer offer, long now) {
        InstallSnapshot request = offer.request();
        long bytes = offer.manifest().totalBytes();
        RaftStatus status = listener.status();
        if (request.term() < status.term()) {
            decline(offer, "the offer is of term " + request.term() + ", but the current term is " + status.term());
            return;
        }
        if (inbox != Inbox.OPEN) {
            return; // the leader will offer it again
        }
        long index = request.snapshot().lastIncluded().index();
        boolean isForRepair = stateMachine instanceof StoredStateMachine<?> stored && stored.isRepairedBy(index);
        if (!isForRepair && index <= status.commitIndex()) {
            // The core's response tells the leader that this server does not need the snapshot.
            listener.snapshotArrived(request, /* isForRepair= */ false);
            acknowledge(offer, bytes);
            return;
        }
        Incoming current = incoming;
        if (current == null || !current.offer().manifest().equals(offer.manifest())) {
            close();
            try {
                if (!space.hasRoomForManifest()) {
                    throw new StorageException.NoSpace(space.describe());
                }
                // Call receive() before checking the space for the data: it deletes another snapshot, or resumes this
                // one.
                current = new Incoming(offer, stateMachine.receive(offer.manifest()), isForRepair);
                incoming = current;
                requireSpaceFor(current.missingBytes());
            } catch (StorageException.NoSpace full) {
                declineForSpace(offer, full);
                return;
            }
            LOG.info(
                    "receiving a snapshot from={} lastIncludedIndex={} bytes={} alreadyReceived={}",
                    Long.toHexString(offer.from()),
                    offer.manifest().lastIncludedIndex(),
                    bytes,
                    current.receiver().offset());
        }
        incoming = new Incoming(offer, current.receiver(), isForRepair);
        heardAt = now;
        acknowledge(offer, current.receiver().offset());
    }

    private void acknowledge(SnapshotPart.Offer offer, long offset) {
        transport.send(new SnapshotPart.Progress(offer.to(), offer.from(), offer.snapshotId(), offset));
    }

    private void decline(SnapshotPart.Offer offer, String reason) {
        transport.send(new SnapshotPart.Declined(offer.to(), offer.from(), offer.snapshotId(), reason));
    }

    private void requireSpaceFor(long bytes) {
        if (!space.hasRoomForSnapshot(bytes)) {
            throw new StorageException.NoSpace(space.describe());
        }
    }

    private void declineForSpace(SnapshotPart.Offer offer, StorageException.NoSpace full) {
        close();
        long bytes = offer.manifest().totalBytes();
        space.countRefusal(FreeSpace.Use.SNAPSHOT);
        LOG.warn("cannot receive a snapshot of {} bytes: {}", bytes, full.getMessage());
        decline(offer, "the disk has no room for its " + bytes + " bytes");
    }

    /** Appends a chunk if it is the next one of the snapshot that was offered last; other chunks are dropped. */
    void add(SnapshotPart.Chunk chunk, long now) {
        Incoming current = incoming;
        if (inbox != Inbox.OPEN || current == null || current.offer().snapshotId() != chunk.snapshotId()) {
            return;
        }
        heardAt = now;
        SnapshotReceiver receiver = current.receiver();
        boolean fits = chunk.offset() == receiver.offset()
                && chunk.data().remaining() <= current.missingBytes()
                && SnapshotPart.Chunk.checksumOf(chunk.data()) == chunk.checksum();
        if (fits) {
            try {
                requireSpaceFor(current.missingBytes()); // something else may have filled the disk since the offer
                receiver.write(chunk.data().duplicate());
            } catch (StorageException.NoSpace full) {
                declineForSpace(current.offer(), full);
                return;
            }
            if (current.missingBytes() > 0) { // the last chunk is acknowledged when it is durable
                acknowledge(current.offer(), receiver.offset());
            }
        } else if (chunk.offset() > receiver.offset()) {
            acknowledge(current.offer(), receiver.offset()); // an earlier chunk is late or lost: ask for it again
        }
    }

    /** When the snapshot is complete, makes it durable and passes it to the core. */
    void checkArrival() {
        Incoming current = incoming;
        if (inbox == Inbox.OPEN && current != null && current.missingBytes() == 0) {
            current.receiver().complete();
            acknowledge(current.offer(), current.receiver().offset());
            inbox = Inbox.DECIDING;
            listener.snapshotArrived(current.offer().request(), current.isForRepair());
        }
    }

    /**
     * Ends a transfer that no leader has continued for as long as a leader keeps its snapshot, because a receiver may
     * hold disk space. Returns when to call it again, in nanoseconds.
     */
    long endIfAbandoned(long now) {
        if (inbox != Inbox.OPEN || incoming == null) {
            return LoopBody.WHEN_WOKEN;
        }
        if (now - heardAt < timeoutNanos) {
            return heardAt + timeoutNanos;
        }
        close();
        return LoopBody.WHEN_WOKEN;
    }

    /** The core does not need the snapshot that has arrived. */
    void notNeeded(InstallSnapshot request) {
        Incoming undecided = incoming;
        if (inbox == Inbox.DECIDING
                && undecided != null
                && undecided.offer().request().equals(request)) {
            reopen();
        }
    }

    /** The snapshot that has arrived is being installed from now on, until {@link #reopen}. */
    void beginInstall() {
        inbox = Inbox.INSTALLING;
    }

    private boolean awaitsRepair() {
        return stateMachine instanceof StoredStateMachine<?> stored && stored.awaitsRepair();
    }

    /** See {@link SnapshotLoop#needsRepair}. */
    boolean needsRepair() {
        return awaitsRepair() && incoming == null;
    }

    /** Whether a snapshot for a differing state is arriving. A checkpoint would compact the entries that follow it. */
    boolean isRepairing() {
        Incoming current = incoming;
        return current != null && current.isForRepair();
    }

    boolean isInstalling() {
        return inbox == Inbox.INSTALLING;
    }

    /** Other snapshots may be received again. */
    void reopen() {
        close();
        inbox = Inbox.OPEN;
    }

    /** Ends the current transfer, if there is one. */
    void close() {
        Incoming current = incoming;
        if (current != null) {
            current.receiver().close();
            incoming = null;
        }
    }
}
