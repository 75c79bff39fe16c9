package io.raftkv.raft.storage;

import io.raftkv.common.Internal;
import java.io.IOException;

/**
 * Whether there is free space for more log entries. The server asks before it accepts a request, because a disk that is
 * completely full fails during a write, which stops the server. The reserve keeps space free for writes that cannot be
 * refused: term and vote, truncations, snapshots, and whatever the operator needs to free space.
 *
 * <p>The file system is asked once a second, and more often only while the log grows fast or after a refusal. In
 * between, the growth of the log is subtracted. Only the methods for snapshots ask each time.
 */
@Internal
public final class FreeSpace {
    private static final long MEASURED_EVERY_NANOS = 1_000_000_000;
    private static final long MEASURED_EVERY_BYTES = 8 << 20;
    private static final long MIB = 1 << 20;

    private final Disk disk;
    private final long reserveBytes;

    /** The reserve, plus what a write of a single byte may allocate in advance. */
    private final long withheldBytes;

    private volatile long usableBytes = Long.MAX_VALUE;
    private volatile boolean refused;

    private boolean measured;
    private long measuredAt;
    private long grownSinceBytes;

    FreeSpace(Disk disk, StorageOptions options) {
        this.disk = disk;
        this.reserveBytes = options.reserveBytes();
        this.withheldBytes = options.reserveBytes() + options.preallocationStepBytes();
    }

    /**
     * Whether this many bytes of entries can be appended without using the reserve, as of the last measurement. True
     * before the first measurement. Any thread may call it; it makes no system call.
     */
    public boolean hasRoomFor(long bytes) {
        if (bytes <= usableBytes - withheldBytes) {
            return true;
        }
        refused = true;
        return false;
    }

    /**
     * Like {@link #hasRoomFor(long)}, but part of the reserve may be used.
     *
     * @param reserveBytes how many bytes of the reserve may be used
     */
    public boolean hasRoomFor(long bytes, long reserveBytes) {
        return hasRoomFor(bytes - reserveBytes);
    }

    /**
     * Whether this many bytes of a snapshot fit. They may use half of the reserve, because a follower that is full and
     * far behind learns of deletions only from a snapshot. Any thread may call it. It asks the file system, because a
     * transfer can fill the reserve between two measurements.
     *
     * @throws StorageException if the file system does not answer
     */
    public boolean hasRoomForSnapshot(long bytes) {
        return bytes <= askForUsableBytes() - reserveBytes / 2;
    }

    /**
     * Whether the few bytes fit that begin a transfer. They may use nearly all of the reserve, because beginning deletes
     * what has arrived of another snapshot. Otherwise like {@link #hasRoomForSnapshot}.
     */
    public boolean hasRoomForManifest() {
        return askForUsableBytes() >= reserveBytes / 8;
    }

    /** How much space is left, and what to do, for the operator. Any thread may call it. */
    public String describe() {
        return "the disk of data directory " + disk.describe() + " has " + usableBytes / MIB
                + " MiB left, and the last " + reserveBytes / MIB
                + " MiB are kept in reserve. Free some space, or enlarge the disk";
    }

    /**
     * Asks the file system if it is time to do so. Called by the thread that uses the storage, before it writes. While
     * requests are refused and nothing is written, it must be called about once a second, or newly freed space would go
     * unnoticed.
     *
     * @param now monotonic time in nanoseconds
     * @throws StorageException if the file system does not answer
     */
    public void measure(long now) {
        if (!measured
                || refused
                || now - measuredAt >= MEASURED_EVERY_NANOS
                || grownSinceBytes >= MEASURED_EVERY_BYTES) {
            measured = true;
            refused = false;
            measuredAt = now;
            grownSinceBytes = 0;
            usableBytes = askForUsableBytes();
        }
    }

    /** The log has grown by this many bytes. */
    void grown(long bytes) {
        grownSinceBytes += bytes;
        long left = usableBytes - bytes;
        usableBytes = left;
    }

    private long askForUsableBytes() {
        try {
            return disk.usableBytes();
        } catch (IOException e) {
            throw new StorageException(
                    "cannot read the free space of data directory " + disk.describe() + ": " + FileTrouble.reason(e)
                            + ". Check the disk",
                    e);
        }
    }
}
