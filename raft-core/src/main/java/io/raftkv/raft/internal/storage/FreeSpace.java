package io.raftkv.raft.internal.storage;

import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.raft.storage.StorageOptions;
import java.io.IOException;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * What a node's log and the copies of its state may take of the {@link DiskBudget}. They ask here first, because a disk that is
 * completely full fails during a write, which stops the server. The reserve keeps space free for writes that cannot be refused: term
 * and vote, truncations, and whatever frees space.
 *
 * <p>For the log, the file system is asked once a second, and more often only while the log grows fast or after a refusal. In
 * between, the growth of the log is subtracted. For a copy of the state, it is asked each time.
 */
public final class FreeSpace {
    private static final long MEASURED_EVERY_NANOS = 1_000_000_000;
    private static final long MEASURED_EVERY_BYTES = 8 << 20;
    private static final long MIB = 1 << 20;

    /** What needs space. */
    public enum Use {
        LOG,
        /** The saved state, in memory or on disk, after which the log can be compacted. */
        CHECKPOINT,
        /** A copy of the state for or from another server. */
        SNAPSHOT,
        BACKUP
    }

    /** Space that is promised to one writer. Close it once, when the bytes are written. */
    public interface Reservation extends AutoCloseable {
        @Override
        void close();
    }

    private final AtomicLong promisedBytes = new AtomicLong();

    // What the log may regard as free at most: while a reservation is being filled, and while a checkpoint waits for
    // space.
    private final AtomicLong afterReservation = new AtomicLong(Long.MAX_VALUE);
    private final AtomicLong untilCheckpoint = new AtomicLong(Long.MAX_VALUE);

    private volatile String postponement = "";
    private volatile Consumer<Use> onRefusal = use -> {};

    private final Disk disk;
    private final long reserveBytes;

    /** The reserve, plus what a write of a single byte may allocate in advance. */
    private final long withheldBytes;

    private volatile long usableBytes = Long.MAX_VALUE;
    private volatile long claimedBytes;
    private volatile boolean refused;

    private boolean measured;
    private long measuredAt;
    private long grownSinceBytes;

    /** A budget that has not measured the disk yet. */
    public FreeSpace(Disk disk, StorageOptions options) {
        this.disk = disk;
        this.reserveBytes = options.reserveBytes();
        this.withheldBytes = options.reserveBytes() + options.preallocationStepBytes();
    }

    /**
     * Whether this many bytes of entries can be appended without using the reserve, as of the last measurement. True
     * before the first measurement. Any thread may call it; it makes no system call.
     */
    public boolean hasRoomFor(long bytes) {
        if (bytes <= roomBytes()) {
            return true;
        }
        refused = true;
        return false;
    }

    private long roomBytes() {
        return Math.min(unreservedBytes(), untilCheckpoint.get()) - claimedBytes - withheldBytes;
    }

    /** Whether the log has reached the reserve, as of the last measurement. */
    boolean isInReserve() {
        return roomBytes() <= 0;
    }

    /** Whether the room for the log is less than twice the reserve, as of the last measurement. Any thread may call it. */
    public boolean isNearReserve() {
        return roomBytes() < 2 * reserveBytes;
    }

    /**
     * Whether this many bytes of entries fit that free space. They may use three quarters of the reserve, and are too small to matter for the
     * claims of other writers. Otherwise like {@link #hasRoomFor(long)}.
     */
    public boolean hasRoomToFreeSpace(long bytes) {
        return hasRoomFor(bytes - claimedBytes, reserveBytes / 4 * 3);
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
        return bytes <= availableBytes() - reserveBytes / 2;
    }

    /**
     * Whether the few bytes fit that begin a transfer. They may use nearly all of the reserve, because beginning deletes
     * what has arrived of another snapshot. Otherwise like {@link #hasRoomForSnapshot}.
     */
    public boolean hasRoomForManifest() {
        return askForUsableBytes() >= reserveBytes / 8;
    }

    /**
     * Promises space for a copy of the state that is written in one step. Any thread may call it, for one copy at a time.
     *
     * @throws StorageException.NoSpace if it does not fit
     */
    public Reservation reserve(Use use, long bytes) {
        require(use, 0, bytes);
        promisedBytes.set(bytes);
        afterReservation.set(usableBytes - bytes);
        return () -> {
            usableBytes = askForUsableBytes();
            afterReservation.set(Long.MAX_VALUE);
            promisedBytes.set(0);
        };
    }

    private long unreservedBytes() {
        return Math.min(usableBytes, afterReservation.get());
    }

    /**
     * A checkpoint does not fit. From now on the log may grow by only half the size of the reserve. Otherwise it would take the space
     * that is freed for the checkpoint, and nothing could ever compact it.
     */
    public void postponeCheckpoint(String reason) {
        if (reserveBytes > 0) {
            untilCheckpoint.accumulateAndGet(withheldBytes + reserveBytes / 2, Math::min);
        }
        postponement = reason;
        countRefusal(Use.CHECKPOINT);
    }

    /** A checkpoint was made. */
    public void endPostponement() {
        untilCheckpoint.set(Long.MAX_VALUE);
        postponement = "";
    }

    /** Why a checkpoint is postponed; empty if none is. Any thread may call it. */
    public String postponement() {
        return postponement;
    }

    /**
     * Checks that the next bytes of a copy of the state fit. Any thread may call it.
     *
     * @param writtenBytes what the copy has taken already
     * @throws StorageException.NoSpace if they do not
     */
    public void require(Use use, long writtenBytes, long nextBytes) {
        long available = availableBytes();
        long left = leftFreeBy(use, writtenBytes + nextBytes);
        if (nextBytes > available - left) {
            throw new StorageException.NoSpace("a " + use.name().toLowerCase(Locale.ROOT) + " needs at least "
                    + Math.ceilDiv(writtenBytes + nextBytes + left, MIB)
                    + " MiB, including what it leaves for the log, but the disk of data directory "
                    + disk.describe() + " has " + Math.max(0, available + writtenBytes) / MIB
                    + " MiB left. Free some space, or enlarge the disk");
        }
    }

    /** How much must stay free after a copy of this size. */
    public long leftFreeBy(Use use, long bytes) {
        return switch (use) {
            case LOG -> reserveBytes;
            // A small one may go deep into the reserve, so that a disk which the log has filled can be freed.
            case CHECKPOINT -> Math.clamp(bytes, reserveBytes / 8, reserveBytes / 2);
            case SNAPSHOT -> reserveBytes / 2;
            // A large one must not end the writes. A small one can still save the data of a full disk.
            case BACKUP -> Math.clamp(8 * bytes, reserveBytes / 8, reserveBytes + reserveBytes / 8);
        };
    }

    /** Whether the log will soon take the space that a checkpoint of this size needs. Any thread may call it. */
    public boolean isShortFor(long checkpointBytes) {
        return availableBytes() - withheldBytes - reserveBytes / 2 < checkpointBytes;
    }

    /** Asks the file system, and subtracts what is promised. Any thread may call it. */
    public long availableBytes() {
        long usable = askForUsableBytes();
        usableBytes = usable; // so that the log notices a large copy while it is being written
        return usable - promisedBytes.get();
    }

    /** The size of the open reservation. Any thread may call it. */
    public long promisedBytes() {
        return promisedBytes.get();
    }

    /** Sets who is told of each {@link #countRefusal}. */
    public void reportRefusalsTo(Consumer<Use> listener) {
        onRefusal = listener;
    }

    /** Something was refused or postponed for lack of space. Any thread may call it. */
    public void countRefusal(Use use) {
        onRefusal.accept(use);
    }

    /** How much space is left, and what to do, for the operator. Any thread may call it. */
    public String describe() {
        String ofCheckpoint = postponement;
        if (!ofCheckpoint.isEmpty()) {
            return "the log cannot be compacted: " + ofCheckpoint;
        }
        return "the disk of data directory " + disk.describe() + " has " + unreservedBytes() / MIB
                + " MiB left, and the last " + (reserveBytes + claimedBytes) / MIB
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
            claimedBytes = ask(disk::claimedBytes);
        }
    }

    /** The log has grown by this many bytes. */
    void grown(long bytes) {
        grownSinceBytes += bytes;
        afterReservation.addAndGet(-bytes);
        untilCheckpoint.addAndGet(-bytes);
        long left = usableBytes - bytes;
        usableBytes = left;
    }

    @FunctionalInterface
    private interface Measurement {
        long bytes() throws IOException;
    }

    private long askForUsableBytes() {
        return ask(disk::usableBytes);
    }

    private long ask(Measurement measurement) {
        try {
            return measurement.bytes();
        } catch (IOException e) {
            throw new StorageException(
                    "cannot read the free space of data directory " + disk.describe() + ": " + FileTrouble.reason(e)
                            + ". Check the disk",
                    e);
        }
    }
}
