package io.raftkv.server.api.port;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AttributeKey;
import io.raftkv.raft.internal.transport.LogLimiter;
import io.raftkv.server.store.ProcessLimits;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses connections when too many are open, before they cost much memory. As a handler of the listening sockets, it closes
 * each surplus connection before the next ones are accepted, so that not even a burst takes the last descriptors. Thread-safe.
 */
@ChannelHandler.Sharable
final class ConnectionLimit extends ChannelInboundHandlerAdapter {
    private static final AttributeKey<Boolean> COUNTED = AttributeKey.valueOf("raftkv.counted");
    private static final String OPEN_FILES = "the limit on open files (ulimit -n, LimitNOFILE)";

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimit.class);

    private final int max;
    private final String setting;
    private final AtomicInteger open = new AtomicInteger();
    private final LogLimiter limiter = new LogLimiter(System::nanoTime);

    private ConnectionLimit(int max, String setting) {
        this.max = max;
        this.setting = setting;
    }

    /** The limit of the flag, or that of the descriptors if it is lower. */
    static ConnectionLimit forClients(int flag) {
        int possible = ProcessLimits.clientConnections();
        return new ConnectionLimit(
                Math.min(flag, possible), flag <= possible ? "--max-client-connections" : OPEN_FILES);
    }

    /** The metrics URLs have a limit of their own, so probes work however many clients there are. */
    static ConnectionLimit forMetrics() {
        return new ConnectionLimit(ProcessLimits.metricsConnections(), OPEN_FILES);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        if (accepted instanceof Channel connection && !accepts(connection)) {
            connection.unsafe().closeForcibly(); // it has no thread yet
        } else {
            context.fireChannelRead(accepted);
        }
    }

    /** The number of open connections. */
    int open() {
        return open.get();
    }

    /** The part of the limit that is used. */
    double usage() {
        return (double) open.get() / max;
    }

    /** Whether a new connection may stay open. If so, it counts until it is closed. */
    boolean accepts(Channel connection) {
        if (connection.attr(COUNTED).getAndSet(true) != null) {
            return true; // asked again by ProtocolSwitch, because grpc-netty has listening sockets of its own
        }
        if (open.incrementAndGet() <= max) {
            connection.closeFuture().addListener(closed -> open.decrementAndGet());
            return true;
        }
        open.decrementAndGet();
        if (limiter.isNews("limit")) {
            LOG.warn(
                    "refused a client: too many connections; use more members, or raise {} client={} max={}",
                    setting,
                    connection.remoteAddress(),
                    max);
        }
        return false;
    }
}
