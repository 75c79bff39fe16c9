package io.raftkv.raft.internal.http2;

import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Answers a client's pings, and ends its connection if it sends too many. Belongs to the connection's event loop.
 *
 * <p>Clients in Go measure the bandwidth with a ping after each response, unless their last ping is still unanswered. That
 * would cost both sides a packet and a wake-up for each request. So these pings are answered only after a while, or when
 * so much is sent that the measurement matters.
 *
 * <p>On a slow link, the ping of a client waits behind its own data, so it would take the server for dead and send the
 * same data again. A server that receives much therefore gives signs of life unasked.
 */
final class ClientPings {

    static final long GO_BANDWIDTH_PING = 0x02041010090e0707L;
    static final long HOLD_MILLIS = 1_000;
    static final int HOLD_BYTES = 16 << 10;

    /** Shorter than the time for which a peer awaits the answer to its ping. */
    static final Duration BETWEEN_SIGNS_OF_LIFE = Duration.ofSeconds(3);

    /** Less is no reason, so that small requests cause no further packets. */
    static final int BYTES_PER_SIGN_OF_LIFE = 16 << 10;

    /** How many pings may come too early, as in all implementations of gRPC. */
    private static final int MAX_EARLY = 2;

    private final GrpcConnection connection;
    private final long minInterval;

    private long lastPingAt;
    private boolean hasSentSincePing = true;
    private int early;

    private boolean isHolding;
    private boolean isTimerSet;
    private int bytesWhileHolding;

    private long lastSignAt;
    private long bytesSinceSign;

    ClientPings(GrpcConnection connection) {
        this.connection = connection;
        this.minInterval = TimeUnit.NANOSECONDS.convert(connection.settings().minPingInterval());
    }

    void onPing(long payload) throws Http2Exception {
        long now = connection.now();
        if (hasSentSincePing || now - lastPingAt >= minInterval) {
            lastPingAt = now;
        } else if (++early > MAX_EARLY) {
            // Clients recognize this text, and then double their interval.
            throw Http2Exception.connectionError(Http2Error.ENHANCE_YOUR_CALM, "too_many_pings");
        }
        hasSentSincePing = false;
        if (payload != GO_BANDWIDTH_PING || isHolding) {
            connection.answers().answerPing(payload);
            return;
        }
        isHolding = true;
        bytesWhileHolding = 0;
        if (!isTimerSet) {
            isTimerSet = true;
            var _ = connection.context().executor().schedule(this::onTimer, HOLD_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** The server has sent headers, or so many bytes of data. */
    void onSent(int dataBytes) {
        hasSentSincePing = true;
        early = 0;
        bytesSinceSign = 0; // a response is a sign of life too
        if (isHolding) {
            bytesWhileHolding += dataBytes;
            if (bytesWhileHolding >= HOLD_BYTES) {
                release();
            }
        }
    }

    /** Called when this many bytes of data have arrived. */
    void onReceived(int dataBytes) {
        bytesSinceSign += dataBytes;
        if (bytesSinceSign >= BYTES_PER_SIGN_OF_LIFE
                && connection.now() - lastSignAt >= BETWEEN_SIGNS_OF_LIFE.toNanos()) {
            lastSignAt = connection.now();
            bytesSinceSign = 0;
            connection.frames().ping(0);
        }
    }

    private void onTimer() {
        isTimerSet = false;
        if (isHolding) {
            release();
            connection.flush();
        }
    }

    private void release() {
        isHolding = false;
        connection.frames().answerPing(GO_BANDWIDTH_PING);
    }
}
