package io.raftkv.raft.internal.storage;

import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.raft.storage.StorageOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The free space of one file system, as all logs, stores, merges, snapshots and tools of this process share it. Each writer asks
 * here first, because a write to a full disk stops the server. Thread-safe.
 *
 * <p>Space is <em>promised</em> to a write that is going to happen, such as that of a write buffer or a merge. Nobody else may use it.
 * <em>Headroom</em> is needed to free space later, so only new data must stay out of it. The logs keep their {@linkplain FreeSpace
 * reserve} in addition to both.
 */
public final class DiskBudget {
    private static final long MIB = 1 << 20;

    /** What even a write that frees space leaves free, for terms, votes and the metadata of the stores. */
    public static final long LEFT_FREE_BYTES = 8 * MIB;

    /** So much of the headroom lies within the reserve of the logs. */
    private static final long COVERED_HEADROOM_BYTES = 16 * MIB;

    private static final Map<Object, Totals> BY_DEVICE = new ConcurrentHashMap<>();

    private record Totals(AtomicLong promised, AtomicLong headroom) {}

    /** One writer's part of a total. */
    public static final class Claim implements AutoCloseable {
        private final AtomicLong total;
        private long bytes;
        private boolean isClosed;

        private Claim(AtomicLong total) {
            this.total = total;
        }

        /** Changes the size, whether that fits or not. Has no effect after {@link #close}. */
        public synchronized void set(long newBytes) {
            if (!isClosed) {
                total.addAndGet(newBytes - bytes);
                bytes = newBytes;
            }
        }

        @Override
        public synchronized void close() {
            set(0);
            isClosed = true;
        }
    }

    private final Path directory;
    private final Totals totals;

    private DiskBudget(Path directory, Totals totals) {
        this.directory = directory;
        this.totals = totals;
    }

    /**
     * The budget of the file system that has this path, or would have it. Two volumes of one pool, as with ZFS or Btrfs, are not
     * recognized as one.
     *
     * @throws StorageException if the file system does not answer, like all methods that measure it
     */
    public static DiskBudget of(Path path) {
        Path existing = path.toAbsolutePath();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        try {
            Object device =
                    existing.getFileSystem().supportedFileAttributeViews().contains("unix")
                            ? Files.getAttribute(existing, "unix:dev")
                            : Objects.requireNonNull(existing.toRealPath().getRoot());
            return new DiskBudget(
                    existing, BY_DEVICE.computeIfAbsent(device, any -> new Totals(new AtomicLong(), new AtomicLong())));
        } catch (IOException e) {
            throw unreadable(existing, e);
        }
    }

    /** Whether both are the budget of the same file system. */
    public boolean isSharedWith(DiskBudget other) {
        return totals.equals(other.totals);
    }

    /** What the file system has left, whoever is going to write it. */
    public long freeBytes() {
        try {
            return NioDisk.usableBytes(directory);
        } catch (IOException e) {
            throw unreadable(directory, e);
        }
    }

    /** The free space that is not promised; may be negative. */
    public long availableBytes() {
        return freeBytes() - totals.promised().get();
    }

    /** The free space that is neither promised nor headroom; may be negative. */
    public long bytesForNewData() {
        return availableBytes() - headroomBytes();
    }

    /** The sum of all promises and headroom. Makes no system call. */
    public long claimedBytes() {
        return totals.promised().get() + headroomBytes();
    }

    private long headroomBytes() {
        return Math.max(0, totals.headroom().get() - COVERED_HEADROOM_BYTES);
    }

    /** An empty promise, for data that cannot be refused any more. */
    public Claim promise() {
        return new Claim(totals.promised());
    }

    /** An empty claim of headroom. */
    public Claim headroom() {
        return new Claim(totals.headroom());
    }

    /**
     * Promises space, if {@link #LEFT_FREE_BYTES} then remain.
     *
     * @param what the subject of the error message
     * @throws StorageException.NoSpace if they do not
     */
    public Claim reserve(String what, long bytes) {
        synchronized (totals) {
            require(what, bytes);
            var claim = promise();
            claim.set(bytes);
            return claim;
        }
    }

    /** Like {@link #reserve}, but only checks. */
    public void require(String what, long bytes) {
        if (bytes + LEFT_FREE_BYTES > availableBytes()) {
            throw shortage(what, bytes);
        }
    }

    /**
     * Whether the next part of a temporary copy of data fits. A large copy must not end the writes. A small one may use a part of the
     * log's reserve, so that followers catch up while writes are refused.
     */
    public boolean hasRoomForCopy(long writtenBytes, long nextBytes) {
        long reserve = StorageOptions.DEFAULTS.reserveBytes();
        return writtenBytes + nextBytes < 8 * MIB
                ? availableBytes() - nextBytes >= reserve / 8 * 5
                : bytesForNewData() - nextBytes >= reserve / 2 * 3;
    }

    /** The error for a write of this size that does not fit. */
    public StorageException.NoSpace shortage(String what, long bytes) {
        long promised = totals.promised().get();
        return new StorageException.NoSpace(what + " needs " + Math.ceilDiv(bytes + LEFT_FREE_BYTES, MIB)
                + " MiB, but the disk of " + directory + " has " + freeBytes() / MIB + " MiB left"
                + (promised < MIB ? "" : ", and other writes need " + promised / MIB + " MiB")
                + ". Free some space, or enlarge the disk");
    }

    private static StorageException unreadable(Path directory, IOException e) {
        return new StorageException.Inaccessible(
                "cannot read the free space on the disk of " + directory + ": " + FileTrouble.reason(e)
                        + "; check the disk",
                e);
    }
}
