package io.raftkv.raft.internal.http2;

import static io.netty.handler.codec.http2.Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE;
import static io.netty.handler.codec.http2.Http2CodecUtil.FRAME_HEADER_LENGTH;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Settings;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The frames that a connection sends next, in one buffer (RFC 9113, 6). Belongs to the connection's event loop. */
final class Frames {

    /** Every peer accepts frames of this size. Larger ones would save nine bytes in 16 KiB. */
    static final int MAX_PAYLOAD = DEFAULT_MAX_FRAME_SIZE;

    private static final int FIRST_CAPACITY = 256;

    /** Sets the size of the table of headers to 0 (RFC 7541, 6.3). */
    private static final int NO_HEADER_TABLE = 0x20;

    private final ChannelHandlerContext context;
    private @Nullable ByteBuf buffer;
    private boolean owesTableSize;
    private int highestReset;

    Frames(ChannelHandlerContext context) {
        this.context = context;
    }

    /** The number of bytes that wait. */
    int size() {
        return buffer == null ? 0 : buffer.writerIndex();
    }

    /** Passes all frames to the socket. */
    void flush() {
        var full = buffer;
        if (full != null) {
            buffer = null;
            var _ = context.writeAndFlush(full, context.voidPromise());
        }
    }

    /** Writes the HTTP/2 connection preface, which a client sends before its first frame. */
    void preface() {
        var preface = Http2CodecUtil.connectionPrefaceBuf();
        capacity(preface.readableBytes()).writeBytes(preface);
    }

    void settings(Http2Settings settings) {
        var frame = begin(Http2CodecUtil.SETTING_ENTRY_LENGTH * settings.size(), Http2FrameTypes.SETTINGS, 0, 0);
        settings.forEach((key, value) -> frame.writeChar(key).writeInt(value.intValue()));
    }

    /** A peer that has set the size of its table expects the next headers to confirm a size (RFC 7541, 4.2). */
    void acknowledge(Http2Settings settings) {
        owesTableSize |= settings.headerTableSize() != null;
        begin(0, Http2FrameTypes.SETTINGS, Http2Flags.ACK, 0);
    }

    void ping(long payload) {
        begin(Long.BYTES, Http2FrameTypes.PING, 0, 0).writeLong(payload);
    }

    void answerPing(long payload) {
        begin(Long.BYTES, Http2FrameTypes.PING, Http2Flags.ACK, 0).writeLong(payload);
    }

    void windowUpdate(int stream, int bytes) {
        begin(Integer.BYTES, Http2FrameTypes.WINDOW_UPDATE, 0, stream).writeInt(bytes);
    }

    /**
     * Whether this side may have reset a stream. Frames that have crossed a reset must be ignored, and those of other
     * closed streams may be (RFC 9113, 5.1), so one number is enough to remember.
     */
    boolean mayHaveReset(int stream) {
        return stream <= highestReset;
    }

    void reset(int stream, Http2Error error) {
        highestReset = Math.max(highestReset, stream);
        begin(Integer.BYTES, Http2FrameTypes.RST_STREAM, 0, stream).writeInt((int) error.code());
    }

    void goAway(int lastStream, Http2Error error, String reason) {
        byte[] text = reason.getBytes(StandardCharsets.UTF_8);
        int length = Math.min(text.length, MAX_PAYLOAD - 2 * Integer.BYTES);
        begin(2 * Integer.BYTES + length, Http2FrameTypes.GO_AWAY, 0, 0)
                .writeInt(lastStream)
                .writeInt((int) error.code())
                .writeBytes(text, 0, length);
    }

    /** Encoded headers, in as many frames as they need. */
    void headers(int stream, byte[] block, boolean endsStream) {
        int prefix = owesTableSize ? 1 : 0;
        owesTableSize = false;
        int done = 0;
        do {
            int length = Math.min(block.length - done, MAX_PAYLOAD - prefix);
            int flags = (done + length == block.length ? Http2Flags.END_HEADERS : 0)
                    | (done == 0 && endsStream ? Http2Flags.END_STREAM : 0);
            byte type = done == 0 ? Http2FrameTypes.HEADERS : Http2FrameTypes.CONTINUATION;
            var frame = begin(prefix + length, type, flags, stream);
            if (prefix > 0) {
                frame.writeByte(NO_HEADER_TABLE);
                prefix = 0;
            }
            frame.writeBytes(block, done, length);
            done += length;
        } while (done < block.length);
    }

    /** Moves {@code length} bytes, at most {@link #MAX_PAYLOAD}, from {@code source} into a frame. */
    void data(int stream, ByteBuf source, int length, boolean endsStream) {
        begin(length, Http2FrameTypes.DATA, endsStream ? Http2Flags.END_STREAM : 0, stream)
                .writeBytes(source, length);
    }

    private ByteBuf begin(int length, byte type, int flags, int stream) {
        long head = (long) length << 40 | (long) type << 32 | (long) flags << 24 | stream >>> Byte.SIZE;
        return capacity(FRAME_HEADER_LENGTH + length).writeLong(head).writeByte(stream);
    }

    private ByteBuf capacity(int bytes) {
        if (buffer == null) {
            buffer = context.alloc().ioBuffer(Math.max(bytes, FIRST_CAPACITY));
        } else if (buffer.writableBytes() < bytes) {
            buffer.ensureWritable(Math.max(bytes, 3 * buffer.writerIndex()));
        }
        return buffer;
    }
}
