package io.raftkv.raft.node;

import io.raftkv.raft.core.AppendEntries;
import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.ForwardedProposals;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.Proposal;
import io.raftkv.raft.storage.FreeSpace;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides what a server accepts when its disk is nearly full, and informs the operator.
 *
 * <p>Without room, the server refuses its clients' writes and transfers its leadership. It still accepts entries from a
 * leader, which has already accepted them itself, and may use the first quarter of the storage's reserve for them.
 * Commands that free space, or that are needed to free space, may use three quarters, because a state machine that
 * writes its state to disk, or a snapshot from the leader, may just have used half of the reserve. The rest is for
 * writes that cannot be refused. When there is room again, the server accepts everything again without any action by
 * the operator.
 */
final class DiskSpace {

    private static final Logger LOG = LoggerFactory.getLogger(DiskSpace.class);

    /** How many attempts to transfer the leadership a server skips after the leadership has come back to it. */
    private static final long TRIES_LEFT_OUT = 15;

    private final FreeSpace space;
    private final Predicate<ByteBuffer> mayUseReserve;
    private final long self;
    private final long reserveBytes;

    /** How many bytes must be free for any write to be accepted. */
    private final long neededBytes;

    /** How often a leader without room tries to transfer its leadership. */
    private final long handOverEveryNanos;

    private boolean tookWrites = true;
    private boolean ledWithoutRoom;
    private long handOverAt;

    /** @param mayUseReserve whether a command is accepted while others are refused */
    DiskSpace(FreeSpace space, Predicate<ByteBuffer> mayUseReserve, RaftNodeConfig config) {
        this.space = space;
        this.mayUseReserve = mayUseReserve;
        this.self = config.raft().self();
        this.reserveBytes = config.storage().reserveBytes();
        this.neededBytes = config.raft().windows().maxAppendBytes();
        this.handOverEveryNanos = 2 * config.raft().electionTimeout().toNanos();
    }

    /** Whether there is room for any write. Any thread may call it. */
    boolean takesWrites() {
        return space.hasRoomFor(neededBytes);
    }

    /** Whether there is room for this command of a client. */
    boolean takes(ByteBuffer command) {
        return takesWrites() || (space.hasRoomFor(neededBytes, reserveBytes / 4 * 3) && mayUseReserve.test(command));
    }

    private boolean takes(List<LogEntry> entries) {
        return space.hasRoomFor(neededBytes, reserveBytes / 4)
                || entries.stream().allMatch(entry -> entry.type() != EntryType.COMMAND || takes(entry.payload()));
    }

    /**
     * The part of a peer's message that there is room for, or null if there is none. The rest is dropped, as if the
     * network had lost it. A leader resends its entries; a follower that forwarded proposals does not learn their
     * outcome.
     */
    @Nullable
    Message admit(Message message) {
        if (takesWrites()) {
            return message;
        }
        return switch (message) {
            case AppendEntries request -> takes(request.entries()) ? request : null;
            case ForwardedProposals(long from, long to, long term, var proposals) -> {
                List<Proposal> taken = proposals.stream()
                        .filter(proposal -> takes(proposal.payload()))
                        .toList();
                yield taken.isEmpty() ? null : new ForwardedProposals(from, to, term, taken);
            }
            default -> message;
        };
    }

    /** How much space is left, and what to do. Any thread may call it. */
    String describe() {
        return space.describe();
    }

    /**
     * Whether this server should transfer its leadership now because it leads without room. Must be called once per
     * turn; it also logs when the disk runs out of room and when it has room again.
     *
     * <p>The server tries until another one takes over. If the leadership comes back, the peers have no room either.
     * The server then keeps it for a while, because clients that free space need a stable leader.
     */
    boolean isTimeToHandOver(long now, boolean isLeader) {
        boolean takesWrites = takesWrites();
        if (tookWrites && !takesWrites) {
            LOG.warn("refusing writes, except those that free space: {} server={}", describe(), Long.toHexString(self));
            handOverAt = now;
        } else if (takesWrites && !tookWrites) {
            LOG.info("disk has room again, accepting writes server={}", Long.toHexString(self));
        }
        tookWrites = takesWrites;
        boolean hasHandedOver = ledWithoutRoom && !isLeader;
        ledWithoutRoom = isLeader && !takesWrites;
        if (hasHandedOver) {
            handOverAt = now + TRIES_LEFT_OUT * handOverEveryNanos;
        }
        boolean isTime = ledWithoutRoom && now >= handOverAt;
        if (isTime) {
            handOverAt = now + handOverEveryNanos;
        }
        return isTime;
    }
}
