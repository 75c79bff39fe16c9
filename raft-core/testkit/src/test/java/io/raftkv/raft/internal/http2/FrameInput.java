package io.raftkv.raft.internal.http2;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.raftkv.raft.sim.internal.FuzzTarget;
import java.util.Arrays;
import java.util.List;

/** HTTP/2 frames as the input of a fuzzer. Each part is a frame without its length, so no input ends within a frame. */
final class FrameInput {

    /** A bit of the type that fills the frame to its maximum size, so that a short input can exhaust a window. */
    static final int FILLED = 0x80;

    static final int LAST_HEADERS = Http2Flags.END_HEADERS | Http2Flags.END_STREAM;
    static final byte[] MESSAGE = {1, 2, 3};

    /** Sets the initial window to 64 KiB. It is an error if the frames before have left a header block incomplete. */
    static final byte[] SETTINGS = frame(Http2FrameTypes.SETTINGS, 0, 0, new byte[] {0, 4, 0, 1, 0, 0});

    private static final int HEAD_BYTES = 6;
    private static final int MAX_FRAMES = 64;
    private static final int MAX_READS = 32;

    private FrameInput() {}

    static byte[] frame(int type, int flags, int stream, byte[] payload) {
        return ByteBufUtil.getBytes(Unpooled.buffer()
                .writeByte(type)
                .writeByte(flags)
                .writeInt(stream)
                .writeBytes(payload));
    }

    static byte[] message(int flags, int stream) {
        return frame(Http2FrameTypes.DATA, flags, stream, RawClient.framed(0, MESSAGE));
    }

    /** Frames that either side may send while stream 1 is open, with one message of two frames. */
    static byte[] commonFrames() {
        return FuzzTarget.join(List.of(
                frame(Http2FrameTypes.SETTINGS, 0, 0, new byte[] {0, 1, 0, 0, 0, 0, 0, 4, 0, 0, 0, 9}),
                frame(Http2FrameTypes.DATA | FILLED, 0, 1, new byte[] {0, 0, 0, 0x40, 0}),
                frame(Http2FrameTypes.DATA, Http2Flags.PADDED, 1, new byte[] {1, 5, 5, 5, 5, 5, 0}),
                frame(Http2FrameTypes.PING, 0, 0, new byte[Long.BYTES]),
                frame(Http2FrameTypes.PRIORITY, 0, 1, new byte[5]),
                frame(Http2FrameTypes.WINDOW_UPDATE, 0, 1, new byte[] {0, 1, 0, 0}),
                frame(Http2FrameTypes.WINDOW_UPDATE, 0, 0, new byte[] {0, 1, 0, 0})));
    }

    /** Passes the frames to a channel. The length of the input decides into how many reads they are cut. */
    static void send(byte[] input, EmbeddedChannel channel, Runnable afterRead) {
        var wire = Unpooled.buffer();
        for (byte[] part : FuzzTarget.split(input, MAX_FRAMES)) {
            byte[] frame = Arrays.copyOf(part, Math.max(part.length, HEAD_BYTES));
            int filling = (frame[0] & FILLED) == 0 ? 0 : Math.max(0, HEAD_BYTES + Frames.MAX_PAYLOAD - frame.length);
            frame[0] = (byte) (frame[0] & ~FILLED);
            wire.writeMedium(frame.length + filling - HEAD_BYTES)
                    .writeBytes(frame)
                    .writeBytes(new byte[filling]);
        }
        int bytesPerRead = Math.ceilDiv(wire.readableBytes(), 1 + input.length % MAX_READS);
        while (wire.isReadable() && channel.isOpen()) {
            channel.writeInbound(
                    channel.alloc().buffer().writeBytes(wire, Math.min(bytesPerRead, wire.readableBytes())));
            channel.pipeline().fireChannelReadComplete(); // a socket does so even if the read has closed it
            afterRead.run();
        }
    }

    static void assertAllReleased(UnpooledByteBufAllocator allocator) {
        assertThat(allocator.metric().usedHeapMemory() + allocator.metric().usedDirectMemory())
                .as("bytes in buffers after the connection was closed")
                .isZero();
    }
}
