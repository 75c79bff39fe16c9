package io.raftkv.raft.internal.http2;

import static io.netty.handler.codec.http2.Http2Exception.connectionError;

import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Passes the frames that Netty has parsed to their stream or to the connection (RFC 9113, 5.1 and 6). */
final class IncomingFrames extends Http2FrameAdapter {

    private static final int MAX_REASON_BYTES = 200;

    private final GrpcConnection connection;

    /** The connection's window is refilled whatever its streams do, so one that is not read blocks no other. */
    private int uncreditedBytes;

    IncomingFrames(GrpcConnection connection) {
        this.connection = connection;
    }

    @Override
    public int onDataRead(ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean isLast)
            throws Http2Exception {
        connection.noteReceived(data.readableBytes());
        uncreditedBytes += data.readableBytes() + padding;
        if (uncreditedBytes >= connection.settings().connectionWindowBytes() / 2) {
            connection.answers().windowUpdate(0, uncreditedBytes);
            uncreditedBytes = 0;
        }
        var stream = find(id);
        if (stream != null) {
            stream.receive(data, padding, isLast);
        } else if (!connection.frames().mayHaveReset(id)) {
            connection.answers().reset(id, Http2Error.STREAM_CLOSED);
        }
        return 0;
    }

    @Override
    public void onHeadersRead(ChannelHandlerContext context, int id, Http2Headers headers, int padding, boolean isLast)
            throws Http2Exception {
        var stream = connection.stream(id);
        if (stream == null) {
            connection.onNewStream(id, headers, isLast);
        } else {
            stream.receive(headers, isLast);
        }
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext context,
            int id,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean isExclusive,
            int padding,
            boolean isLast)
            throws Http2Exception {
        onHeadersRead(context, id, headers, padding, isLast);
    }

    @Override
    public void onRstStreamRead(ChannelHandlerContext context, int id, long error) throws Http2Exception {
        var stream = find(id);
        if (stream != null) {
            stream.breakOff(Status.CANCELLED.withDescription("the other side reset the stream: " + name(error)));
            connection.onReset(id);
        }
    }

    @Override
    public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings) throws Http2Exception {
        connection.answers().acknowledge(settings);
        Integer window = settings.initialWindowSize();
        if (window != null) {
            connection.setFirstSendWindow(window);
        }
    }

    @Override
    public void onPingRead(ChannelHandlerContext context, long payload) throws Http2Exception {
        connection.onPing(payload);
    }

    @Override
    public void onPingAckRead(ChannelHandlerContext context, long payload) {
        connection.onPingAnswer(payload);
    }

    @Override
    public void onPushPromiseRead(ChannelHandlerContext context, int id, int promised, Http2Headers head, int padding)
            throws Http2Exception {
        throw connectionError(Http2Error.PROTOCOL_ERROR, "push is not allowed");
    }

    @Override
    public void onGoAwayRead(ChannelHandlerContext context, int lastStream, long error, ByteBuf text) {
        var reason = text.toString(
                text.readerIndex(), Math.min(text.readableBytes(), MAX_REASON_BYTES), StandardCharsets.UTF_8);
        connection.onGoAway(
                lastStream,
                Status.UNAVAILABLE.withDescription("the other side goes away: " + name(error) + " " + reason));
    }

    @Override
    public void onWindowUpdateRead(ChannelHandlerContext context, int id, int bytes) throws Http2Exception {
        if (id == 0) {
            connection.widenWindow(bytes);
            return;
        }
        var stream = find(id);
        if (stream != null) {
            stream.widenWindow(bytes);
        }
    }

    /** The stream of a frame; null if it is closed. */
    private @Nullable Stream find(int id) throws Http2Exception {
        if (id > connection.lastStream() || id % 2 == 0) {
            throw connectionError(Http2Error.PROTOCOL_ERROR, "a frame for stream %d, which was never opened", id);
        }
        return connection.stream(id);
    }

    private static String name(long error) {
        var known = Http2Error.valueOf(error);
        return known == null ? "error " + error : known.name();
    }
}
