package io.raftkv.raft.internal.transport;

import static java.util.Objects.requireNonNull;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.common.EventLoops;
import io.raftkv.raft.internal.http2.ConnectionSettings;
import io.raftkv.raft.internal.http2.Http2;
import io.raftkv.raft.transport.GrpcTransportConfig;
import io.raftkv.raft.transport.Transport;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The objects shared by all parts of one transport.
 *
 * @param config the transport's configuration
 * @param registry receives the meters
 * @param loops the threads that do all work
 * @param http2 carries the streams
 * @param tls the TLS contexts, null if connections are not secured
 * @param hosts looks up the addresses of peers
 * @param logLimiter decides whether a problem is logged
 * @param introductions what this server tells and remembers when a peer connects; set at the start
 * @param suspects is told of peers that refuse connections
 */
public record TransportContext(
        GrpcTransportConfig config,
        MeterRegistry registry,
        EventLoops loops,
        Http2 http2,
        @Nullable TlsContexts tls,
        HostLookup hosts,
        LogLimiter logLimiter,
        AtomicReference<Transport.Introductions> introductions,
        LongConsumer suspects) {

    /**
     * Bytes that a peer may send before this server has read them. The window holds several full AppendEntries, so the
     * sender does not wait for window updates.
     */
    private static final int WINDOW_BYTES = 4 << 20;

    /**
     * A leader's heartbeats cause regular traffic, and with epoll the kernel closes a connection whose data is not
     * acknowledged within {@link #PING_TIMEOUT}. Pings detect the other dead connections.
     */
    static final Duration PING_INTERVAL = Duration.ofSeconds(10);

    /** Half of the interval, so that a peer whose ping comes early is not refused. */
    private static final Duration MIN_PING_INTERVAL = Duration.ofSeconds(5);

    /** The property is for servers in a debugger, which answer no ping at a breakpoint. */
    static final Duration PING_TIMEOUT = Duration.ofSeconds(Long.getLong("raftkv.peer-ping-timeout-seconds", 5));

    /** The settings of both ends of a connection between peers. */
    public ConnectionSettings connectionSettings() {
        return connectionSettings(config.maxMessageBytes());
    }

    static ConnectionSettings connectionSettings(int maxMessageBytes) {
        return new ConnectionSettings(
                maxMessageBytes, WINDOW_BYTES, Integer.MAX_VALUE, MIN_PING_INTERVAL, PING_INTERVAL, PING_TIMEOUT);
    }

    /** The introductions that were set at the start; before that, ones that accept every peer. */
    public Transport.Introductions currentIntroductions() {
        return requireNonNull(introductions.get());
    }

    /** Creates envelopes for this server's group. */
    public Envelopes envelopes() {
        return new Envelopes(config.clusterId(), config.groupId());
    }
}
