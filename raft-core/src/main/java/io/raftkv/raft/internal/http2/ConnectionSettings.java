package io.raftkv.raft.internal.http2;

import io.grpc.netty.NettyServerBuilder;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * What one side of a connection allows the other.
 *
 * @param maxMessageBytes the size of the largest message that it accepts, also after decompression
 * @param windowBytes how much a stream may send before it is read; at least 65,535
 * @param maxStreams how many calls a client may have at the same time
 * @param minPingInterval how often a client may send a ping while it receives nothing
 * @param pingInterval after how long a silence it sends a ping; zero for never
 * @param pingTimeout how long it then waits for any answer before it closes the connection
 */
public record ConnectionSettings(
        int maxMessageBytes,
        int windowBytes,
        int maxStreams,
        Duration minPingInterval,
        Duration pingInterval,
        Duration pingTimeout) {

    /** How much all streams of a connection may have on the way together. It is refilled whether or not they are read. */
    public int connectionWindowBytes() {
        return Math.max(windowBytes, 1 << 20);
    }

    /** Makes a server of grpc-netty behave like a {@link GrpcServer} with these settings. */
    NettyServerBuilder applyTo(NettyServerBuilder server) {
        if (pingInterval.isPositive()) {
            server.keepAliveTime(pingInterval.toNanos(), TimeUnit.NANOSECONDS)
                    .keepAliveTimeout(pingTimeout.toNanos(), TimeUnit.NANOSECONDS);
        }
        return server.directExecutor()
                .flowControlWindow(windowBytes)
                .maxInboundMessageSize(maxMessageBytes)
                .maxConcurrentCallsPerConnection(maxStreams)
                .permitKeepAliveTime(minPingInterval.toNanos(), TimeUnit.NANOSECONDS)
                .permitKeepAliveWithoutCalls(true);
    }
}
