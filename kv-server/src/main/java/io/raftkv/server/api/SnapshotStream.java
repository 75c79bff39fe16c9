package io.raftkv.server.api;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.raftkv.client.proto.etcdserverpb.SnapshotResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Sends a file to a client in parts. A write blocks until the client has received most of what was sent, so at most two
 * parts are in memory. It fails if the client stops reading or reads too slowly, because the server must keep old data
 * until the client has everything. Written to by one thread.
 */
final class SnapshotStream extends OutputStream {
    private static final int PART_BYTES = 256 << 10;

    /** The average speed that a client must reach, apart from one pause. */
    private static final long MIN_BYTES_PER_SECOND = 256 << 10;

    /** The client has disconnected. */
    static final class ClientGoneException extends IOException {
        private static final long serialVersionUID = 1;
    }

    /** The client reads too slowly. */
    static final class ClientTooSlowException extends IOException {
        private static final long serialVersionUID = 1;
    }

    private final ServerCallStreamObserver<SnapshotResponse> call;
    private final String version;
    private final long maxPauseNanos;
    private final byte[] part = new byte[PART_BYTES];
    private int filled;
    private long remaining;

    /** How long this stream may still wait for the client, in all. */
    private long timeoutNanos;

    private boolean hasEnded;

    /**
     * A stream that is not in use yet. Must be created by the thread that has received the call.
     *
     * @param version the version in the responses
     * @param maxPause how long the client may receive nothing
     */
    SnapshotStream(ServerCallStreamObserver<SnapshotResponse> call, String version, Duration maxPause) {
        this.call = call;
        this.version = version;
        this.maxPauseNanos = maxPause.toNanos();
        call.setOnReadyHandler(this::wake);
        call.setOnCancelHandler(this::end);
        call.setOnCloseHandler(this::end);
    }

    /** Must be called before the first write, with the number of bytes that will follow. */
    void begin(long bytes) {
        remaining = bytes;
        timeoutNanos = maxPauseNanos + TimeUnit.SECONDS.toNanos(bytes / MIN_BYTES_PER_SECOND);
    }

    @Override
    public void write(int single) throws IOException {
        write(new byte[] {(byte) single}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        int done = 0;
        while (done < length) {
            int next = Math.min(length - done, part.length - filled);
            System.arraycopy(bytes, offset + done, part, filled, next);
            filled += next;
            done += next;
            if (filled == part.length) {
                flush();
            }
        }
    }

    /** Sends what was written so far. */
    @Override
    public void flush() throws IOException {
        if (filled > 0) {
            awaitReady();
            remaining -= filled;
            call.onNext(SnapshotResponse.newBuilder()
                    .setRemainingBytes(Math.max(0, remaining))
                    .setBlob(ByteString.copyFrom(part, 0, filled))
                    .setVersion(version)
                    .build());
            filled = 0;
        }
    }

    /** Fails if the client has disconnected. */
    synchronized void requireClient() throws ClientGoneException {
        if (hasEnded) {
            throw new ClientGoneException();
        }
    }

    private synchronized void awaitReady() throws IOException {
        long begin = System.nanoTime();
        long limit = Math.min(maxPauseNanos, timeoutNanos);
        while (!call.isReady()) {
            requireClient();
            long waited = System.nanoTime() - begin;
            if (waited >= limit) {
                throw new ClientTooSlowException();
            }
            try {
                TimeUnit.NANOSECONDS.timedWait(this, limit - waited);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new ClientGoneException();
            }
        }
        timeoutNanos -= System.nanoTime() - begin;
        requireClient();
    }

    private synchronized void wake() {
        notifyAll();
    }

    private synchronized void end() {
        hasEnded = true;
        notifyAll();
    }
}
