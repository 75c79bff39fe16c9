package io.raftkv.raft.internal.node.interceptor;

import io.raftkv.raft.core.AppendEntries;
import io.raftkv.raft.core.AppendEntriesResponse;
import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.ForwardedProposals;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.Notice;
import io.raftkv.raft.core.ProposalsRefused;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.core.Refusal;
import io.raftkv.raft.internal.storage.FreeSpace;
import io.raftkv.raft.node.Environment;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.RaftNodeConfig;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides what a server accepts when its disk is nearly full, and informs the operator.
 *
 * <p>Without free space, the server refuses its clients' writes and transfers its leadership. It still accepts entries from a
 * leader, which has already accepted them itself, and may use the first quarter of the storage's reserve for them.
 * Commands that free space, or that are needed to free space, may use three quarters, because a state machine that
 * writes its state to disk, or a snapshot from the leader, may just have used half of the reserve. The rest is for
 * writes that cannot be refused. When there is free space again, the server accepts everything again without any action by
 * the operator.
 *
 * <p>A server that has free space refuses the same writes if {@link FullPeers} would keep them from being committed. The
 * uncommitted entries of a leader that refuses writes may also use three quarters of a follower's reserve.
 */
public final class DiskSpace {

    /** The name is part of the log format. */
    private static final Logger LOG = LoggerFactory.getLogger("io.raftkv.raft.node.DiskSpace");

    /** How many attempts to transfer the leadership a server skips after the leadership has come back to it. */
    private static final long TRIES_LEFT_OUT = 15;

    private final FreeSpace space;
    private final FullPeers peers;
    private final ForwardedWrites forwarded = new ForwardedWrites();
    private final Predicate<ByteBuffer> mayUseReserve;
    private final Raft raft;
    private final long reserveBytes;

    /** How many bytes must be free for any write to be accepted. */
    private final long neededBytes;

    /** How often a leader without free space tries to transfer its leadership. */
    private final long handOverEveryNanos;

    private boolean hadSpace = true;
    private boolean lackedMajority;
    private boolean ledWhileFull;
    private long handOverAt;

    /** @param mayUseReserve whether a command is accepted while others are refused */
    public DiskSpace(
            FreeSpace space,
            Predicate<ByteBuffer> mayUseReserve,
            RaftNodeConfig config,
            Raft raft,
            Environment environment) {
        this.space = space;
        this.peers = new FullPeers(raft, environment);
        this.mayUseReserve = mayUseReserve;
        this.raft = raft;
        this.reserveBytes = config.storage().reserveBytes();
        this.neededBytes = config.raft().windows().maxAppendBytes();
        this.handOverEveryNanos = 2 * config.raft().electionTimeout().toNanos();
    }

    /** Whether this server's own disk has free space for any write. Any thread may call it. */
    public boolean hasSpace() {
        return space.hasRoomFor(neededBytes);
    }

    /** Whether there is free space for any write, here and on the servers that must store it too. */
    boolean takesWrites() {
        return hasSpace() && !peers.preventWrites();
    }

    /** Whether there is free space for this command of a client. */
    public boolean takes(ByteBuffer command) {
        return takesWrites() || (canUseReserve() && mayUseReserve.test(command));
    }

    private boolean canUseReserve() {
        return space.hasRoomToFreeSpace(neededBytes);
    }

    private boolean takes(AppendEntries request) {
        List<LogEntry> entries = request.entries();
        return space.hasRoomFor(neededBytes, reserveBytes / 4)
                || entries.stream().allMatch(entry -> entry.type() != EntryType.COMMAND || takes(entry.payload()))
                || (canUseReserve() && hasLastWritesOfLeader(request));
    }

    /**
     * Whether the request carries uncommitted entries from a leader that now refuses writes. The leader may have appended them
     * before it knew of the full disks. No deletion can be committed before them, so they may use as much of the reserve as a
     * deletion. Committed entries may not: a server that lacks them may be far behind, and needs its reserve for a snapshot.
     */
    private boolean hasLastWritesOfLeader(AppendEntries request) {
        return peers.preventWrites() && request.entries().getLast().index() > request.leaderCommit();
    }

    /**
     * The part of a peer's message that the core gets, or null if there is none. Entries that do not fit on the disk are
     * dropped, as if the network had lost them, and the leader resends them. Forwarded proposals are refused. Also exchanges
     * the notices of {@link FullPeers}.
     */
    @Nullable
    Message admit(Message message) {
        if (message instanceof Notice notice && notice.kind() == Notice.Kind.DISK_FULL) {
            peers.remember(notice);
            return refusalIn(notice);
        }
        if (message instanceof ForwardedProposals proposals) {
            return admitForwarded(proposals);
        }
        if (takesWrites()) {
            return message;
        }
        // A follower reports only its own disk. Otherwise it and its leader would echo each other's notices for ever.
        boolean tellsLeader = message instanceof AppendEntries && !hasSpace();
        boolean tellsFollower = message instanceof AppendEntriesResponse && leadsTermOf(message);
        if (tellsLeader || tellsFollower) {
            peers.sendNotice(message, List.of());
        }
        return message instanceof AppendEntries request && !takes(request) ? null : message;
    }

    /** The core knows no disks, so to it the leader lacks capacity. {@link #refusal} tells the client the reason. */
    private static @Nullable Message refusalIn(Notice notice) {
        return notice.refused().isEmpty()
                ? null
                : new ProposalsRefused(
                        notice.from(), notice.to(), notice.term(), notice.refused(), Refusal.TOO_MANY_UNCOMMITTED);
    }

    private @Nullable Message admitForwarded(ForwardedProposals message) {
        var split = forwarded.split(message, this::takes);
        // Refuse only in the term that this server leads: it may have accepted a copy of an older message before a
        // restart.
        if (!split.refused().isEmpty() && leadsTermOf(message)) {
            peers.sendNotice(message, split.refused());
        }
        return split.taken().isEmpty()
                ? null
                : new ForwardedProposals(message.from(), message.to(), message.term(), split.taken());
    }

    private boolean leadsTermOf(Message message) {
        return raft.isLeader() && message.term() == raft.currentTerm();
    }

    /**
     * The exception for a command that the leader has refused for lack of capacity. It is {@code Overloaded}, which invites a
     * retry, if this server would still accept the command, for example because it may use the reserve. Otherwise it is
     * {@code DiskFull}.
     */
    public RaftException refusal(ByteBuffer command) {
        return takes(command)
                ? new RaftException.Overloaded("the leader has too many uncommitted entries"
                        + (takesWrites() ? "" : ", or no room") + "; try again later")
                : diskFull();
    }

    /** The exception for a command that is refused for lack of space. Counts it. */
    public RaftException diskFull() {
        space.countRefusal(FreeSpace.Use.LOG);
        return new RaftException.DiskFull(describe());
    }

    /** Why writes are refused, and what to do. */
    public String describe() {
        return hasSpace() && peers.preventWrites() ? peers.describe() : space.describe();
    }

    /**
     * A message for the operator that says how much space is left on this disk and what to do; empty while there is enough. Any
     * thread may call it.
     */
    public String shortage() {
        return hasSpace() ? "" : space.describe();
    }

    /**
     * Whether this server should transfer its leadership now because it leads without free space. Must be called once per
     * turn; it also logs when the disk runs out of free space and when it has free space again.
     *
     * <p>The server tries until another one takes over. If the leadership comes back, the peers have no free space either.
     * The server then keeps it for a while, because clients that free space need a stable leader.
     */
    public boolean isTimeToHandOver(long now) {
        boolean hasSpace = hasSpace();
        if (hadSpace && !hasSpace) {
            handOverAt = now;
        }
        logChanges(hasSpace);
        boolean hasHandedOver = ledWhileFull && !raft.isLeader();
        ledWhileFull = raft.isLeader() && !hasSpace;
        if (hasHandedOver) {
            handOverAt = now + TRIES_LEFT_OUT * handOverEveryNanos;
        }
        boolean isTime = ledWhileFull && now >= handOverAt;
        if (isTime) {
            handOverAt = now + handOverEveryNanos;
        }
        return isTime;
    }

    private void logChanges(boolean hasSpace) {
        boolean lacksMajority = hasSpace && raft.isLeader() && peers.preventWrites();
        if (hadSpace && !hasSpace) {
            LOG.warn("refusing writes, except those that free space: {} server={}", describe(), self());
        } else if (hasSpace && !hadSpace) {
            LOG.info("disk has room again, accepting writes server={}", self());
        }
        if (lacksMajority && !lackedMajority) {
            LOG.warn("accepting only writes that free space: {} server={}", describe(), self());
        } else if (lackedMajority && !lacksMajority && hasSpace && raft.isLeader()) {
            LOG.info("no longer held up by full followers, accepting writes server={}", self());
        }
        hadSpace = hasSpace;
        lackedMajority = lacksMajority;
    }

    private String self() {
        return Long.toHexString(raft.self());
    }
}
