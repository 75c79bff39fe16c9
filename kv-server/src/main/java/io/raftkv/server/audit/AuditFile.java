package io.raftkv.server.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.raftkv.raft.internal.storage.FileTrouble;
import io.raftkv.raft.internal.transport.LogLimiter;
import io.raftkv.raft.storage.StorageOptions;
import io.raftkv.server.config.AuditSettings;
import io.raftkv.server.config.StartRefusedException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the lines of the audit log on its own thread, and rotates the file. A slow or full disk never delays a request:
 * lines are dropped instead, and counted, and a later line tells of the gap. Thread-safe.
 */
final class AuditFile implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(AuditFile.class);

    private static final long MAX_WAITING_BYTES = 16 << 20;

    /** Lines are gathered for this long, so a request need not wake the thread. */
    private static final Duration PAUSE = Duration.ofMillis(50);

    private static final Duration CLOSING_TIME = Duration.ofSeconds(2);

    /**
     * How much of the disk's reserve the lines of changes may take. The deletions that free a full disk are worth recording, but
     * refused puts, which clients repeat without end, must leave space for them.
     */
    private static final long USABLE_RESERVE_BYTES = 4 << 20;

    /**
     * Nothing is written below this much free space. Free space counts as negative within the reserve; at this value, only a
     * quarter of the reserve is left.
     */
    private static final long MIN_FREE_BYTES = -StorageOptions.DEFAULTS.reserveBytes() / 4 * 3;

    /** @param mayUseReserve whether its call may have changed something */
    private record Line(ByteString bytes, boolean mayUseReserve) {}

    private final AuditSettings settings;
    private final Path path;
    private final LongFunction<String> gap;
    private final LongSupplier freeBytes;
    private final Queue<Line> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicLong waitingBytes = new AtomicLong();
    private final AtomicLong lost = new AtomicLong();
    private final LogLimiter limiter = new LogLimiter(System::nanoTime);
    private final Thread writer = Thread.ofPlatform().name("audit-log").daemon().unstarted(this::writeUntilClosed);
    private volatile boolean isClosed;

    // Only the writer changes these.
    private volatile long reportedLost;
    private boolean mayEndWithinALine;
    private long usedReserveBytes;

    private AuditFile(AuditSettings settings, LongSupplier freeBytes, LongFunction<String> gap) {
        this.freeBytes = freeBytes;
        this.settings = settings;
        this.path = settings.path();
        this.gap = gap;
    }

    /**
     * Starts the thread.
     *
     * @param freeBytes see {@link AuditLog#spaceBeside}
     * @param gap the line that stands for a number of lost ones
     * @throws StartRefusedException if the file cannot be written
     */
    static AuditFile open(AuditSettings settings, LongSupplier freeBytes, LongFunction<String> gap) {
        var file = new AuditFile(settings, freeBytes, gap);
        try {
            file.append(new byte[0]);
            file.mayEndWithinALine = file.endsWithinALine();
        } catch (IOException e) {
            throw new StartRefusedException(
                    "--audit-log-path " + settings.path() + ": cannot write it: " + FileTrouble.reason(e), e);
        }
        file.writer.start();
        return file;
    }

    /** A crash can leave a part of a line, to which the next one must not be joined. */
    private boolean endsWithinALine() throws IOException {
        if (settings.isStandardOutput() || !Files.isRegularFile(path) || !Files.isReadable(path)) {
            return false;
        }
        try (var file = FileChannel.open(path)) {
            var last = ByteBuffer.allocate(1);
            return file.read(last, Math.max(0, file.size() - 1)) == 1 && last.get(0) != '\n';
        }
    }

    /** Queues a line, which has no line feed. A line of any length is accepted while there is any capacity left. */
    void add(String line, boolean mayUseReserve) {
        if (waitingBytes.get() > MAX_WAITING_BYTES) {
            lose(1, "the disk is too slow");
            return;
        }
        var bytes = ByteString.copyFromUtf8(line + "\n");
        waitingBytes.addAndGet(bytes.size());
        waiting.add(new Line(bytes, mayUseReserve));
    }

    long lostLines() {
        return lost.get();
    }

    private void lose(int lines, String reason) {
        lost.addAndGet(lines);
        if (limiter.isNews(reason)) {
            LOG.warn("losing lines of the audit log; requests are still served path={} cause=\"{}\"", path, reason);
        }
    }

    private void writeUntilClosed() {
        boolean isLast = false;
        while (!isLast) {
            LockSupport.parkNanos(PAUSE.toNanos());
            isLast = isClosed;
            while (!waiting.isEmpty()) {
                writeSome();
            }
        }
        if (lost.get() > reportedLost && freeBytes.getAsLong() >= MIN_FREE_BYTES) {
            write(new byte[0], 0);
        }
    }

    /** Writes a small part of a file's size at a time, so that a file is rotated close to its limit. */
    private void writeSome() {
        var batch = new ByteArrayOutputStream();
        long roomBytes = freeBytes.getAsLong();
        int lines = 0;
        long takenBytes = 0;
        do {
            var line = waiting.remove();
            int length = line.bytes().size();
            waitingBytes.addAndGet(-length);
            takenBytes += length;
            if (!claim(line, roomBytes - batch.size())) {
                lose(1, "the disk of the data directory is full, and the rest is kept for deletions");
            } else {
                batch.writeBytes(line.bytes().toByteArray());
                lines++;
            }
        } while (!waiting.isEmpty() && takenBytes < Math.min(settings.maxBytes() / 16, 1 << 20));
        if (lines > 0) {
            write(batch.toByteArray(), lines);
        }
    }

    /** Returns whether there is capacity for a line, and counts what it takes of the reserve. */
    private boolean claim(Line line, long roomBytes) {
        int length = line.bytes().size();
        if (length <= roomBytes) {
            usedReserveBytes = 0;
            return true;
        }
        boolean fits = line.mayUseReserve()
                && roomBytes >= MIN_FREE_BYTES
                && usedReserveBytes + length <= USABLE_RESERVE_BYTES;
        usedReserveBytes += fits ? length : 0;
        return fits;
    }

    /** Writes whole lines, after the mark for those that were lost since the last one. */
    private void write(byte[] bytes, int lines) {
        var batch = new ByteArrayOutputStream();
        if (mayEndWithinALine) {
            batch.write('\n');
        }
        long lostSoFar = lost.get();
        if (lostSoFar > reportedLost) {
            batch.writeBytes((gap.apply(lostSoFar - reportedLost) + "\n").getBytes(UTF_8));
        }
        batch.writeBytes(bytes);
        try {
            rotateFor(batch.size());
            append(batch.toByteArray());
            reportedLost = lostSoFar;
        } catch (IOException e) {
            lose(lines, FileTrouble.reason(e));
        }
    }

    /** Opens the file each time, so other programs may move or delete it. */
    private void append(byte[] bytes) throws IOException {
        if (settings.isStandardOutput()) {
            System.out.write(bytes);
            System.out.flush();
            return;
        }
        try (var file = FileChannel.open(
                path,
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.APPEND),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r-----")))) {
            var rest = ByteBuffer.wrap(bytes);
            boolean beganWithinALine = mayEndWithinALine;
            try {
                while (rest.hasRemaining()) {
                    file.write(rest);
                    mayEndWithinALine = rest.hasRemaining();
                }
            } catch (IOException full) {
                if (rest.position() > 0
                        && file.size() >= rest.position()) { // tools such as jq stop at a part of a line
                    file.truncate(file.size() - rest.position());
                    mayEndWithinALine = beganWithinALine;
                }
                throw full;
            }
        }
    }

    /** Never moves a link or a device, such as {@code /dev/stdout}. */
    private void rotateFor(int bytes) throws IOException {
        if (settings.isStandardOutput() || !Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        long size = Files.size(path);
        if (size == 0 || size + bytes <= settings.maxBytes()) {
            return;
        }
        int free = 1;
        while (free < settings.maxBackups() && Files.exists(backup(free))) {
            free++;
        }
        for (int number = free; number > 0; number--) {
            Files.move(backup(number - 1), backup(number), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private Path backup(int number) {
        return number == 0 ? path : path.resolveSibling(path.getFileName() + "." + number);
    }

    @Override
    public void close() {
        isClosed = true;
        LockSupport.unpark(writer);
        try {
            writer.join(CLOSING_TIME);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        long unmarked = lost.get() - reportedLost + waiting.size();
        if (unmarked > 0) {
            LOG.warn("the audit log lacks lines, and has no mark for them path={} lines={}", path, unmarked);
        }
    }
}
