package io.raftkv.raft.internal.node.status;

import io.raftkv.raft.core.Raft;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices when this server's disk keeps it from applying entries that the others have committed. It follows one entry at a time, and
 * compares how long the disk and the cluster need for it. So if all disks are slow, none counts as stalled. Updated by the consensus loop.
 */
public final class DiskStall {
    private static final Logger LOG = LoggerFactory.getLogger(DiskStall.class);

    /** A smaller difference proves nothing, because an entry may have to wait for several fsyncs. */
    private static final int TIMES_SLOWER = 4;

    private final Raft raft;
    private final String directory;

    /** The entry that is followed, and since when; 0 while the whole log is durable. */
    private long index;

    private long appendedAt;

    /** How long the cluster took to commit that entry; negative until it has. */
    private long commitNanos;

    private long stalledSince;
    private boolean isLogged;
    private volatile long stallNanos;

    /** How long the last followed entry needed until it was committed or durable here, whichever came first. */
    private volatile long entryNanos;

    /** The {@code directory} names the disk in the log. */
    public DiskStall(Raft raft, String directory) {
        this.raft = raft;
        this.directory = directory;
    }

    /** For how long the disk has been stalled; zero if it is not. Any thread may call it. */
    public Duration duration() {
        return Duration.ofNanos(stallNanos);
    }

    /** How long anything may wait while the disks and links are as fast as they were for the last entry. Any thread may call it. */
    public Duration usualWait() {
        return Duration.ofNanos(limitFor(entryNanos));
    }

    private long limitFor(long nanosOfCluster) {
        return Math.max(2 * raft.config().heartbeatInterval().toNanos(), TIMES_SLOWER * nanosOfCluster);
    }

    /** Must be called in each turn. The log is durable up to {@code durableIndex}, which may lie beyond its end. */
    public void observe(long durableIndex, long now) {
        if (commitNanos < 0 && raft.log().commitIndex() >= index) {
            commitNanos = now - appendedAt;
        }
        boolean isLate = index > 0 && commitNanos >= 0 && now - appendedAt > limitFor(commitNanos);
        if (index > 0) {
            entryNanos = commitNanos >= 0 ? commitNanos : durableIndex >= index ? now - appendedAt : entryNanos;
        }
        boolean isStalled = isLate || stallNanos > 0;
        if (stallNanos == 0) {
            stalledSince = appendedAt;
        }
        if (durableIndex >= index) {
            index = durableIndex < raft.log().lastIndex() ? raft.log().lastIndex() : 0;
            appendedAt = now;
            commitNanos = -1;
            isStalled = isLate && index > 0; // the stall ends when an entry is in time, or none is left
        }
        stallNanos = isStalled ? Math.max(1, now - stalledSince) : 0;
        logChange();
    }

    private void logChange() {
        if (!isLogged && stallNanos > raft.config().electionTimeout().toNanos()) {
            isLogged = true;
            LOG.warn(
                    "disk is stalled: it has not finished the fsync of entries that the other servers have committed; check it directory={} server={}",
                    directory,
                    Long.toHexString(raft.self()));
        } else if (isLogged && stallNanos == 0) {
            isLogged = false;
            LOG.info("disk has caught up directory={} server={}", directory, Long.toHexString(raft.self()));
        }
    }
}
