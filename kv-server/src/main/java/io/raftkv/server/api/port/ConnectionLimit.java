package io.raftkv.server.api.port;

import io.netty.channel.Channel;
import io.raftkv.raft.transport.LogLimiter;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses connections to the client URLs when too many are open, before they cost much memory. Connections to metrics URLs
 * do not count, so probes still work. Thread-safe.
 */
final class ConnectionLimit {

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimit.class);

    private final int max;
    private final AtomicInteger open = new AtomicInteger();
    private final LogLimiter limiter = new LogLimiter(System::nanoTime);

    ConnectionLimit(int max) {
        this.max = max;
    }

    /** The number of open connections. */
    int open() {
        return open.get();
    }

    /** Whether a new connection may stay open. If so, it counts until it is closed. */
    boolean accepts(Channel connection) {
        if (open.incrementAndGet() <= max) {
            connection.closeFuture().addListener(closed -> open.decrementAndGet());
            return true;
        }
        open.decrementAndGet();
        if (limiter.isNews("limit")) {
            LOG.warn(
                    "refused a client: too many connections; use more members, or raise --max-client-connections"
                            + " client={} max={}",
                    connection.remoteAddress(),
                    max);
        }
        return false;
    }
}
