package io.raftkv.raft.internal.http2;

import io.netty.handler.codec.http2.Http2Error;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Sends a ping on a silent connection, and closes it if it stays silent. Belongs to the connection's event loop. */
final class KeepAlive {

    private final GrpcConnection connection;
    private final long interval;
    private final long timeout;

    private long heardAt;
    private boolean isAwaitingAnswer;
    private @Nullable Future<?> timer;

    KeepAlive(GrpcConnection connection) {
        this.connection = connection;
        this.interval = TimeUnit.NANOSECONDS.convert(connection.settings().pingInterval());
        this.timeout = TimeUnit.NANOSECONDS.convert(connection.settings().pingTimeout());
    }

    void start() {
        heard();
        if (interval > 0) {
            checkIn(interval);
        }
    }

    /** Bytes have arrived. */
    void heard() {
        heardAt = connection.now();
        isAwaitingAnswer = false;
    }

    void stop() {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private void check() {
        long silence = connection.now() - heardAt;
        if (isAwaitingAnswer) {
            connection.fail(Http2Error.NO_ERROR, "no answer to a ping within " + timeout / 1_000_000 + " ms");
        } else if (silence < interval) {
            checkIn(interval - silence);
        } else {
            isAwaitingAnswer = true;
            checkIn(timeout);
            connection.frames().ping(0);
            connection.flush();
        }
    }

    private void checkIn(long nanos) {
        timer = connection.context().executor().schedule(this::check, nanos, TimeUnit.NANOSECONDS);
    }
}
