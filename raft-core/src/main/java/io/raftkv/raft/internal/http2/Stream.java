package io.raftkv.raft.internal.http2;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.InputStream;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One HTTP/2 stream with gRPC messages and flow control in both directions (RFC 9113, 5.1 and 5.2). Any thread may call
 * the methods that say so. All others, and all {@code on} methods, run on the connection's event loop.
 *
 * <p>The peer may send one window ahead. It gets more credit only for a message that is requested, so a stream holds at
 * most a window and one message.
 */
abstract class Stream {

    /** What a stream sends, in order. */
    sealed interface Part {}

    /** Encoded headers. */
    record Headers(@SuppressWarnings("ArrayRecordComponent") byte[] block, boolean isLast) implements Part {}

    /** Bytes, which the stream releases. */
    record Data(ByteBuf bytes, boolean isLast) implements Part {}

    /** gRPC's default. */
    private static final int READY_BELOW_BYTES = 32 << 10;

    /** How much a stream sends before it is the next one's turn. */
    private static final int BYTES_PER_TURN = 4 * Frames.MAX_PAYLOAD;

    private final int id;
    private final GrpcConnection connection;

    private final Queue<Part> unsent = new ConcurrentLinkedQueue<>();
    private final AtomicLong unsentBytes = new AtomicLong();
    private final AtomicLong requested = new AtomicLong();
    private final AtomicBoolean isInOutbox = new AtomicBoolean();
    private volatile int readyBelowBytes = READY_BELOW_BYTES;
    private volatile boolean hasEnded;

    /** Whether it has stopped delivering because no message was requested. */
    private volatile boolean isStalled;

    private long sendWindow;
    private boolean isInLine;
    private boolean isSendingMessage;

    /** Received bytes that are not delivered yet. */
    private ByteBuf received = Unpooled.EMPTY_BUFFER;

    /** How much the peer may still send. */
    private int receiveWindow;

    private boolean isGzip;
    private boolean hasPeerFinished;
    private boolean isFinishDelivered;

    Stream(int id, GrpcConnection connection) {
        this.id = id;
        this.connection = connection;
        this.sendWindow = connection.firstSendWindow();
        this.receiveWindow = connection.settings().windowBytes();
    }

    /** A message, which is valid during this call. */
    abstract void onMessage(InputStream message);

    /** Headers after those that opened the stream. */
    abstract void onHeaders(Http2Headers headers, boolean isLast) throws Http2Exception;

    /** The peer sends nothing more, and all of its messages are delivered. */
    abstract void onPeerFinished();

    /** {@link #isReady} has become true again. */
    abstract void onReady();

    /** Headers are on their way. */
    void onSentHeaders() {}

    /** The last part is on its way. */
    abstract void onSentAll();

    /** The peer has sent a message that cannot be accepted. The stream must end. */
    abstract void onBadMessage(Status reason);

    /** The stream has ended before its time. No other call follows. */
    abstract void onBroken(Status reason);

    final int id() {
        return id;
    }

    final GrpcConnection connection() {
        return connection;
    }

    /** Any thread may call it. */
    final boolean hasEnded() {
        return hasEnded;
    }

    // Sending.

    /** Adds a part, which leaves after the next {@link #flush} at the latest. Any thread may call it. */
    final void send(Part part) {
        if (part instanceof Data data) {
            unsentBytes.addAndGet(data.bytes().readableBytes());
        }
        unsent.add(part);
        if (hasEnded) {
            discardUnsent();
        }
    }

    /** Any thread may call it. */
    final void flush() {
        if (!isInOutbox.getAndSet(true)) {
            connection.outbox().add(this);
        }
    }

    /** Whether little enough waits to be sent. Any thread may call it. */
    final boolean isReady() {
        return !hasEnded && unsentBytes.get() < readyBelowBytes;
    }

    /** Any thread may call it. */
    final void setReadyBelow(int bytes) {
        readyBelowBytes = bytes;
    }

    /** Does what other threads have asked for. */
    final void attend() {
        isInOutbox.set(false);
        if (isStalled) {
            deliver(received);
        }
        getInLine();
    }

    /** Changes how much the peer accepts. */
    final void widenWindow(long bytes) throws Http2Exception {
        sendWindow += bytes;
        if (sendWindow > Integer.MAX_VALUE) {
            throw Http2Exception.streamError(id, Http2Error.FLOW_CONTROL_ERROR, "the window exceeds 2^31-1 bytes");
        }
        getInLine();
    }

    private void getInLine() {
        if (!isInLine && !hasEnded && !unsent.isEmpty()) {
            isInLine = true;
            connection.line(this);
        }
    }

    /** Its turn has come: writes what the windows allow, and gets in line again if more remains. */
    final void write(Frames frames) {
        isInLine = false;
        int start = frames.size();
        for (var part = unsent.peek(); part != null && !hasEnded; part = unsent.peek()) {
            if (frames.size() - start >= BYTES_PER_TURN) {
                getInLine();
                return;
            }
            if (part instanceof Headers(byte[] block, boolean isLast)) {
                frames.headers(id, block, isLast);
                connection.noteSent(0);
                onSentHeaders();
                finishPart(isLast);
            } else if (!write((Data) part, frames)) {
                return;
            }
        }
    }

    private boolean write(Data data, Frames frames) {
        int remaining = data.bytes().readableBytes();
        long window = Math.max(0, Math.min(sendWindow, connection.sendWindow()));
        int length = (int) Math.min(Math.min(remaining, Frames.MAX_PAYLOAD), window);
        if (length == 0 && remaining > 0) {
            if (sendWindow > 0) {
                isInLine = true;
                connection.lineForWindow(this);
            }
            return false;
        }
        isSendingMessage = length < remaining;
        frames.data(id, data.bytes(), length, data.isLast() && !isSendingMessage);
        sendWindow -= length;
        connection.noteSent(length);
        if (!isSendingMessage) {
            data.bytes().release();
            finishPart(data.isLast());
        }
        long left = unsentBytes.addAndGet(-length);
        if (left < readyBelowBytes && left + length >= readyBelowBytes && !hasEnded) {
            onReady();
        }
        return true;
    }

    private void finishPart(boolean isLast) {
        unsent.remove();
        if (isLast) {
            onSentAll();
        }
    }

    /** Whether the peer has only the beginning of a message, after which no headers may follow. */
    final boolean isSendingMessage() {
        return isSendingMessage;
    }

    // Receiving.

    /** Allows {@code count} more calls of {@link #onMessage}. Any thread may call it. */
    final void request(int count) {
        requested.addAndGet(count);
        if (isStalled) {
            flush();
        }
    }

    final void acceptGzip() {
        isGzip = true;
    }

    final boolean hasPeerFinished() {
        return hasPeerFinished;
    }

    /** A DATA frame, whose payload is valid during this call. */
    final void receive(ByteBuf payload, int padding, boolean isLast) throws Http2Exception {
        checkPeerMaySend();
        receiveWindow -= payload.readableBytes() + padding;
        if (receiveWindow < 0) {
            throw Http2Exception.streamError(id, Http2Error.FLOW_CONTROL_ERROR, "more data than the window allows");
        }
        hasPeerFinished = isLast;
        onData(payload);
    }

    /** A HEADERS frame after the one that opened the stream. */
    final void receive(Http2Headers headers, boolean isLast) throws Http2Exception {
        checkPeerMaySend();
        onHeaders(headers, isLast);
        if (isLast && !hasEnded) {
            receive(Unpooled.EMPTY_BUFFER, 0, true);
        }
    }

    private void checkPeerMaySend() throws Http2Exception {
        if (hasPeerFinished) {
            throw Http2Exception.streamError(id, Http2Error.STREAM_CLOSED, "a frame after the end of the stream");
        }
    }

    /** Reads messages from the payload of a frame, and copies only what cannot be delivered at once. */
    void onData(ByteBuf payload) throws Http2Exception {
        if (received.isReadable()) {
            keep(payload);
            deliver(received);
        } else {
            deliver(payload);
            keep(payload);
        }
    }

    private void keep(ByteBuf payload) {
        if (hasEnded || !payload.isReadable()) {
            return;
        }
        if (received.capacity() == 0) {
            received = connection.allocator().ioBuffer(payload.readableBytes());
        }
        received.discardSomeReadBytes().writeBytes(payload);
    }

    /**
     * Delivers the requested messages from {@code bytes}, which are a frame's payload or {@link #received}. No request is
     * missed: {@link #request} counts and then reads {@link #isStalled}, and this method does both in the other order.
     */
    private void deliver(ByteBuf bytes) {
        isStalled = false;
        boolean wantsMore = deliverRequested(bytes);
        if (hasEnded) {
            return;
        }
        isStalled = !wantsMore;
        boolean hasRest = bytes.isReadable();
        int window = connection.settings().windowBytes();
        credit(isStalled ? window - bytes.readableBytes() : Math.max(window, GrpcFraming.missingBytes(bytes)));
        if (!received.isReadable()) {
            dropReceived();
        }
        if (hasPeerFinished && !isFinishDelivered && !(isStalled && hasRest)) {
            deliverFinish(hasRest);
        }
        if (isStalled && requested.get() > 0) {
            flush(); // the request came too early to see that it was needed
        }
    }

    /** Lets the peer send so many bytes from now on, unless that is too little of a change for a frame. */
    final void credit(int bytes) {
        int more = bytes - receiveWindow;
        if (!hasEnded && !hasPeerFinished && more >= connection.settings().windowBytes() / 2) {
            connection.answers().windowUpdate(id, more);
            receiveWindow = bytes;
        }
    }

    /** Returns whether a message is requested that has not arrived completely. */
    private boolean deliverRequested(ByteBuf bytes) {
        while (!hasEnded && requested.get() > 0) {
            InputStream message;
            try {
                message = GrpcFraming.next(bytes, connection.settings().maxMessageBytes(), isGzip);
            } catch (StatusRuntimeException refused) {
                onBadMessage(refused.getStatus());
                return false;
            }
            if (message == null) {
                return true;
            }
            requested.decrementAndGet();
            onMessage(message);
        }
        return false;
    }

    private void deliverFinish(boolean hasRest) {
        isFinishDelivered = true;
        if (hasRest) {
            onBadMessage(Status.INTERNAL.withDescription("the stream ended in the middle of a message"));
        } else {
            onPeerFinished();
        }
    }

    private void dropReceived() {
        received.release();
        received = Unpooled.EMPTY_BUFFER;
    }

    // The end.

    /** Ends the stream without a word to the peer, and calls {@link #onBroken} unless it has ended already. */
    final void breakOff(Status reason) {
        if (end()) {
            onBroken(reason);
        }
    }

    /** Like {@link #breakOff}, and tells the peer. */
    final void reset(Http2Error error, Status reason) {
        if (!hasEnded) {
            connection.answers().reset(id, error);
            breakOff(reason);
        }
    }

    /** Ends a server's stream whose response is complete, and tells a client that still sends to stop (RFC 9113, 8.1). */
    final void endResponse() {
        if (end() && !hasPeerFinished) {
            connection.frames().reset(id, Http2Error.NO_ERROR);
        }
    }

    /** Frees what the stream holds. Returns false if it has ended before. */
    final boolean end() {
        if (hasEnded) {
            return false;
        }
        hasEnded = true;
        discardUnsent();
        dropReceived();
        connection.forget(this);
        return true;
    }

    private void discardUnsent() {
        for (var part = unsent.poll(); part != null; part = unsent.poll()) {
            if (part instanceof Data data) {
                data.bytes().release();
            }
        }
    }
}
