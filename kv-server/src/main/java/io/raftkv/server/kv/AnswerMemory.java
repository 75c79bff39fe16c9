package io.raftkv.server.kv;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.BaseUnits;
import io.raftkv.server.mvcc.AnswerRoom;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Limits the total memory of responses that are being built or sent. Otherwise a few large reads at the same time could
 * exhaust the heap, and slow clients would keep their responses in memory. Safe for use by any thread.
 */
public final class AnswerMemory {

    /**
     * Each response may use this much without being counted, so that small responses do not contend for the counter.
     */
    private static final int FREE_BYTES = 4 << 10;

    /** gRPC stores the length of a message in an {@code int}. */
    private static final long LARGEST_MESSAGE_BYTES = Integer.MAX_VALUE - (1 << 20);

    private final long maxBytes;
    private final @Nullable AnswerMemory whole;
    private final AtomicLong taken = new AtomicLong();

    /** Limits all responses together to {@code maxBytes}. */
    public AnswerMemory(long maxBytes) {
        this(maxBytes, null);
    }

    private AnswerMemory(long maxBytes, @Nullable AnswerMemory whole) {
        this.maxBytes = maxBytes;
        this.whole = whole;
    }

    /** A lower limit for some of the responses, which also count towards this one. */
    public AnswerMemory part(long maxPartBytes) {
        return new AnswerMemory(Math.min(maxPartBytes, maxBytes), this);
    }

    /**
     * A quarter of the heap. A response that is being sent is also copied into network buffers outside the heap. These
     * may grow as large as the heap by default, and half as large if {@code bin/kv-server} starts the server.
     */
    public static AnswerMemory ofThisProcess() {
        return new AnswerMemory(Runtime.getRuntime().maxMemory() / 4);
    }

    /** Registers a gauge for the memory in use. */
    public void register(MeterRegistry registry) {
        Gauge.builder("raftkv.answers", this, AnswerMemory::takenBytes)
                .description("Memory of responses that are being built or sent")
                .baseUnit(BaseUnits.BYTES)
                .register(registry);
    }

    /** The limit in bytes. */
    public long maxBytes() {
        return maxBytes;
    }

    /** The memory in use, in bytes. */
    public long takenBytes() {
        return taken.get();
    }

    /** Reserves memory for one response. Close it when the response was sent or abandoned. */
    public Share open() {
        return new Share();
    }

    /** The memory of one response. */
    public final class Share implements AnswerRoom, AutoCloseable {
        private long bytes;
        private boolean isClosed;

        private Share() {}

        /** {@inheritDoc} In that case all memory of this response is released at once, for other responses. */
        @Override
        public synchronized boolean take(long more) {
            long before = Math.max(0, bytes - FREE_BYTES);
            long counted = Math.max(0, bytes + more - FREE_BYTES) - before;
            if (isClosed || bytes + more > LARGEST_MESSAGE_BYTES || !count(counted)) {
                close();
                return false;
            }
            bytes += more;
            return true;
        }

        /** Releases all memory of this response. Nothing can be reserved afterwards. */
        @Override
        public synchronized void close() {
            if (!isClosed) {
                isClosed = true;
                release(Math.max(0, bytes - FREE_BYTES));
            }
        }
    }

    private void release(long bytes) {
        taken.addAndGet(-bytes);
        if (whole != null && bytes > 0) {
            whole.release(bytes);
        }
    }

    private boolean count(long bytes) {
        if (bytes == 0) {
            return true;
        }
        if (taken.addAndGet(bytes) <= maxBytes && (whole == null || whole.count(bytes))) {
            return true;
        }
        taken.addAndGet(-bytes);
        return false;
    }
}
