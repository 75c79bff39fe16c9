package io.raftkv.raft.service;

import io.raftkv.raft.internal.transport.LogLimiter;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The memory that the calls of clients may hold in one direction. One call may exceed the limits, so that a message of any
 * size can pass. Thread-safe.
 */
final class ClientBudget {

    private static final Logger LOG = LoggerFactory.getLogger(ClientBudget.class);

    static final long BYTES_PER_CONNECTION = 16 << 20;

    private static final long BYTES_IN_ALL = 64 << 20;

    /** A connection is always granted this many bytes, so that other connections cannot block its small messages. */
    private static final long RESERVED_BYTES = 64 << 10;

    private final String warning;
    private final LogLimiter limiter = new LogLimiter(System::nanoTime);

    /** By the client's address, only those above zero. Guarded by this object's lock, like the next field. */
    private final Map<@Nullable SocketAddress, Long> bytesByConnection = new HashMap<>();

    private long bytesInAll;

    /** @param warning what the log says about a refusal, and what to do */
    ClientBudget(String warning) {
        this.warning = warning;
    }

    /** The share of a new call, which holds nothing yet. */
    Share open(@Nullable SocketAddress connection) {
        return new Share(connection);
    }

    /** What one call holds. Guarded by the budget's lock, because the client may leave while another thread responds. */
    final class Share {
        private final @Nullable SocketAddress connection;
        private long heldBytes;
        private boolean isClosed;

        private Share(@Nullable SocketAddress connection) {
            this.connection = connection;
        }

        /** Returns false if the other calls hold too much, or this one has ended. */
        boolean tryAcquire(long bytes) {
            synchronized (ClientBudget.this) {
                if (isClosed) {
                    return false;
                }
                long own = bytesByConnection.getOrDefault(connection, 0L);
                boolean fits = own + bytes <= RESERVED_BYTES
                        || (own - heldBytes < BYTES_PER_CONNECTION && bytesInAll - heldBytes < BYTES_IN_ALL);
                if (fits) {
                    add(bytes);
                } else if (limiter.isNews(warning)) {
                    LOG.warn("{} client={} its_bytes={} all_bytes={}", warning, connection, own, bytesInAll);
                }
                return fits;
            }
        }

        /** Releases everything. */
        void close() {
            synchronized (ClientBudget.this) {
                isClosed = true;
                add(-heldBytes);
            }
        }

        private void add(long bytes) {
            heldBytes += bytes;
            bytesInAll += bytes;
            if (bytesByConnection.merge(connection, bytes, Long::sum) == 0) {
                bytesByConnection.remove(connection);
            }
        }
    }
}
