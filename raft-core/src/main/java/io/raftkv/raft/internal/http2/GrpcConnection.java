package io.raftkv.raft.internal.http2;

import static io.netty.handler.codec.http2.Http2CodecUtil.DEFAULT_WINDOW_SIZE;
import static io.netty.handler.codec.http2.Http2CodecUtil.FRAME_HEADER_LENGTH;
import static io.netty.handler.codec.http2.Http2Exception.connectionError;
import static java.util.Objects.requireNonNull;

import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.util.collection.IntObjectHashMap;
import io.raftkv.common.EventLoops;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What both sides of an HTTP/2 connection do: it keeps the streams, lets them write in turns as far as the socket and the
 * peer's window allow, and ends them if the connection fails. {@link IncomingFrames} handles what arrives. Belongs to one
 * event loop.
 */
abstract class GrpcConnection extends ByteToMessageDecoder {

    /** The size of a call's headers, as HTTP/2 counts it. */
    private static final int MAX_HEADER_BYTES = 16 << 10;

    /** How much is passed to the socket at once, and how often before other connections get their turn. */
    private static final int BYTES_PER_WRITE = 192 << 10;

    private static final int WRITES_PER_TURN = 8;

    /** How many frames a peer may provoke while it reads nothing. They would pile up in memory. */
    static final int MAX_UNREAD_ANSWERS = 10_000;

    /** The position of the type in the header of a frame. */
    private static final int TYPE = 3;

    private final ConnectionSettings settings;
    private final DefaultHttp2HeadersDecoder headers = new DefaultHttp2HeadersDecoder(true, true, MAX_HEADER_BYTES);
    private Http2FrameListener incoming = new IncomingFrames(this);
    private final IntObjectHashMap<Stream> streams = new IntObjectHashMap<>();

    /** Streams that have something to write, and those among them that wait for the connection's window. */
    private final Queue<Stream> line = new ArrayDeque<>();

    private final Queue<Stream> lineForWindow = new ArrayDeque<>();

    /** What exists once the connection is in a pipeline. */
    private record Attached(ChannelHandlerContext context, Frames frames, Outbox outbox, KeepAlive keepAlive) {}

    private @Nullable Attached attached;
    private DefaultHttp2FrameReader reader = new DefaultHttp2FrameReader(headers);
    private long sendWindow = DEFAULT_WINDOW_SIZE;
    private int firstSendWindow = DEFAULT_WINDOW_SIZE;
    private int unreadAnswers;
    private boolean hasPeerSettings;
    private boolean isFlushing;
    private boolean isClosed;

    GrpcConnection(ConnectionSettings settings) {
        this.settings = settings;
    }

    /** Skips what precedes the peer's first frame. Returns false if more bytes are needed for that. */
    abstract boolean skipPreface(ByteBuf in) throws Http2Exception;

    /** The highest id that a stream has had. */
    abstract int lastStream();

    /** Headers for a stream that is not open. */
    abstract void onNewStream(int id, Http2Headers headers, boolean isLast) throws Http2Exception;

    abstract void onPing(long payload) throws Http2Exception;

    abstract void onPingAnswer(long payload);

    /** The peer will process no stream after {@code lastStream}. */
    abstract void onGoAway(int lastStream, Status reason);

    /** A stream was reset, either by the peer or because of an error that the peer made. */
    abstract void onReset(int stream) throws Http2Exception;

    /** The connection is closed, and so are its streams. */
    abstract void onClosed(Status reason);

    /** Whether the connection can be closed once it has no streams. */
    abstract boolean isFinished();

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        attached = new Attached(context, new Frames(context), Outbox.of(context.executor()), new KeepAlive(this));
    }

    /** Sends this side's settings, to which it adds the common ones. */
    final void introduce(Http2Settings own) {
        frames().settings(own.initialWindowSize(settings.windowBytes()).maxHeaderListSize(MAX_HEADER_BYTES));
        frames().windowUpdate(0, settings.connectionWindowBytes() - DEFAULT_WINDOW_SIZE);
        requireNonNull(attached).keepAlive().start();
    }

    final ConnectionSettings settings() {
        return settings;
    }

    final ChannelHandlerContext context() {
        return requireNonNull(attached).context();
    }

    final ByteBufAllocator allocator() {
        return context().alloc();
    }

    final Outbox outbox() {
        return requireNonNull(attached).outbox();
    }

    /** The time of the event loop, in nanoseconds. */
    final long now() {
        return EventLoops.nanoTimeOf(context().executor());
    }

    final Frames frames() {
        return requireNonNull(attached).frames();
    }

    /** The same as {@link #frames}, for a frame that the peer has provoked. */
    final Frames answers() {
        owe();
        return frames();
    }

    /** The peer has provoked a frame. */
    final void owe() {
        unreadAnswers = context().channel().isWritable() ? 0 : unreadAnswers + 1;
    }

    // Streams.

    final void open(Stream stream) {
        streams.put(stream.id(), stream);
    }

    final void forget(Stream stream) {
        streams.remove(stream.id());
    }

    final int openStreams() {
        return streams.size();
    }

    /** The stream with this id; null if it is not open. */
    final @Nullable Stream stream(int id) {
        return streams.get(id);
    }

    // Reading.

    final void decorateIncoming(UnaryOperator<Http2FrameListener> decorator) {
        incoming = decorator.apply(incoming);
    }

    @Override
    protected final void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        requireNonNull(attached).keepAlive().heard();
        try {
            if (!isClosed && !hasPeerSettings && !beginsWithSettings(in)) {
                return;
            }
            int before = -1;
            while (!isClosed && in.isReadable() && in.readableBytes() != before) {
                before = in.readableBytes();
                readFrames(in);
            }
        } catch (Http2Exception bug) {
            fail(bug.error(), String.valueOf(bug.getMessage()));
        }
        if (isClosed) {
            in.skipBytes(in.readableBytes());
        }
    }

    private boolean beginsWithSettings(ByteBuf in) throws Http2Exception {
        if (!skipPreface(in) || in.readableBytes() < FRAME_HEADER_LENGTH) {
            return false;
        }
        if (in.getByte(in.readerIndex() + TYPE) != Http2FrameTypes.SETTINGS) {
            throw connectionError(Http2Error.PROTOCOL_ERROR, "the other side does not speak HTTP/2");
        }
        hasPeerSettings = true;
        return true;
    }

    private void readFrames(ByteBuf in) throws Http2Exception {
        try {
            reader.readFrame(context(), in, incoming);
        } catch (Http2Exception.StreamException bug) {
            // After an error in headers, Netty's reader would take the next frame for a broken continuation of them.
            reader.close();
            reader = new DefaultHttp2FrameReader(headers);
            answers().reset(bug.streamId(), bug.error());
            var stream = stream(bug.streamId());
            if (stream != null) {
                stream.breakOff(Status.INTERNAL.withDescription(bug.getMessage()));
            }
            onReset(bug.streamId());
        }
        if (unreadAnswers > MAX_UNREAD_ANSWERS) {
            throw connectionError(Http2Error.ENHANCE_YOUR_CALM, "too many frames whose answers are not read");
        }
    }

    final boolean hasPeerSettings() {
        return hasPeerSettings;
    }

    @Override
    public final void channelReadComplete(ChannelHandlerContext context) {
        discardSomeReadBytes();
        flush();
    }

    // Writing.

    final long sendWindow() {
        return sendWindow;
    }

    /** The window with which a stream begins. */
    final int firstSendWindow() {
        return firstSendWindow;
    }

    /** Applies a new size to all streams (RFC 9113, 6.9.2). */
    final void setFirstSendWindow(int bytes) throws Http2Exception {
        long change = (long) bytes - firstSendWindow;
        firstSendWindow = bytes;
        try {
            for (var stream : streams.values()) {
                stream.widenWindow(change);
            }
        } catch (Http2Exception.StreamException overflow) {
            throw connectionError(overflow.error(), "%s", overflow.getMessage());
        }
    }

    final void widenWindow(int bytes) throws Http2Exception {
        sendWindow += bytes;
        if (sendWindow > Integer.MAX_VALUE) {
            throw connectionError(Http2Error.FLOW_CONTROL_ERROR, "the window exceeds 2^31-1 bytes");
        }
        line.addAll(lineForWindow);
        lineForWindow.clear();
    }

    /** A stream has written headers, or so many bytes of data. */
    void noteSent(int dataBytes) {
        sendWindow -= dataBytes;
    }

    /** A frame with so many bytes of data has arrived. */
    void noteReceived(int dataBytes) {}

    final void line(Stream stream) {
        add(stream, line);
    }

    final void lineForWindow(Stream stream) {
        add(stream, lineForWindow);
    }

    /** Streams that end stay in a line, which a peer that does not read could otherwise make ever longer. */
    private void add(Stream stream, Queue<Stream> queue) {
        if (queue.size() > 2 * streams.size()) {
            queue.removeIf(Stream::hasEnded);
        }
        queue.add(stream);
    }

    /** Passes everything to the socket that can be sent now. */
    final void flush() {
        if (isFlushing) {
            return;
        }
        isFlushing = true;
        try {
            int writes = 0;
            do {
                while (canWrite() && frames().size() < BYTES_PER_WRITE) {
                    line.remove().write(frames());
                }
                frames().flush();
            } while (canWrite() && ++writes < WRITES_PER_TURN);
        } catch (RuntimeException | Error fault) {
            close(Status.INTERNAL.withCause(fault));
        } finally {
            isFlushing = false;
        }
        if (canWrite()) {
            context().executor().execute(this::flush);
        } else if (streams.isEmpty() && isFinished()) {
            closeAfterWrites();
        }
    }

    private boolean canWrite() {
        return !line.isEmpty() && context().channel().isWritable();
    }

    @Override
    public final void channelWritabilityChanged(ChannelHandlerContext context) {
        if (context.channel().isWritable()) {
            unreadAnswers = 0;
            flush();
        }
    }

    // The end.

    private void closeAfterWrites() {
        if (!isClosed) {
            context()
                    .writeAndFlush(allocator().ioBuffer(0, 0))
                    .addListener(sent -> close(Status.UNAVAILABLE.withDescription("the connection was closed")));
        }
    }

    /** Tells the peer why, and closes the connection. */
    final void fail(Http2Error error, String reason) {
        if (!isClosed) {
            frames().goAway(lastStream(), error, reason);
            close(Status.UNAVAILABLE.withDescription(reason));
        }
    }

    /** Closes the connection at once, and ends its streams. */
    final void close(Status reason) {
        if (isClosed) {
            return;
        }
        isClosed = true;
        requireNonNull(attached).keepAlive().stop();
        List.copyOf(streams.values()).forEach(stream -> stream.breakOff(reason));
        frames().flush();
        var _ = context().close();
        onClosed(reason);
    }

    @Override
    public final void channelInactive(ChannelHandlerContext context) throws Exception {
        super.channelInactive(context);
        close(Status.UNAVAILABLE.withDescription("the other side closed the connection"));
        reader.close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        close((cause instanceof IOException || cause.getCause() instanceof IOException
                        ? Status.UNAVAILABLE
                        : Status.INTERNAL)
                .withCause(cause));
    }
}
