package io.raftkv.raft.internal.http2;

import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/** gRPC's framing of messages within a stream: a byte that says whether it is compressed, its length, the message. */
final class GrpcFraming {

    private static final int PREFIX = 1 + Integer.BYTES;

    /** Larger messages wait outside the heap, where the objects that they were made from still occupy memory. */
    private static final int MAX_BYTES_ON_HEAP = 32 << 10;

    private GrpcFraming() {}

    /** Frames the message that a marshaller has returned. The caller must release the result. */
    static ByteBuf frame(InputStream message, ByteBufAllocator allocator) {
        try (message) {
            int size = message instanceof KnownLength ? message.available() : -1;
            if (size < 0 || size > MAX_BYTES_ON_HEAP) {
                return frameLarge(message, allocator.ioBuffer(PREFIX + Math.max(size, 0)));
            }
            var bytes = new byte[PREFIX + size];
            message.readNBytes(bytes, PREFIX, size);
            return Unpooled.wrappedBuffer(bytes).setInt(1, size);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ByteBuf frameLarge(InputStream message, ByteBuf frame) throws IOException {
        try {
            var output = new ByteBufOutputStream(frame.writeZero(PREFIX));
            if (message instanceof Drainable drainable) {
                drainable.drainTo(output);
            } else {
                message.transferTo(output);
            }
            return frame.setInt(1, frame.writerIndex() - PREFIX).retain();
        } finally {
            frame.release();
        }
    }

    /**
     * Removes the first message from {@code received}.
     *
     * @param isGzip whether the stream's headers allow messages that are compressed with gzip
     * @return the message, valid until {@code received} changes; null if it is not complete
     * @throws io.grpc.StatusRuntimeException if it is malformed, or has more than {@code maxBytes}
     */
    static @Nullable InputStream next(ByteBuf received, int maxBytes, boolean isGzip) {
        if (received.readableBytes() < PREFIX) {
            return null;
        }
        int compressed = received.getByte(received.readerIndex());
        long size = received.getUnsignedInt(received.readerIndex() + 1);
        if (compressed != 0 && (compressed != 1 || !isGzip)) {
            throw Status.INTERNAL
                    .withDescription("a message has the flags " + compressed + ", which its headers do not allow")
                    .asRuntimeException();
        }
        checkSize(size, maxBytes);
        if (received.readableBytes() - PREFIX < size) {
            return null;
        }
        var message = new Plain(received.skipBytes(PREFIX).readSlice((int) size));
        return compressed == 0 ? message : decompress(message, maxBytes);
    }

    /** How much is missing of the message for which {@link #next} has returned null; 0 if its size is not known yet. */
    static int missingBytes(ByteBuf received) {
        int there = received.readableBytes() - PREFIX;
        return there < 0 ? 0 : received.getInt(received.readerIndex() + 1) - there;
    }

    private static InputStream decompress(InputStream message, int maxBytes) {
        try (var gzip = new GZIPInputStream(message)) {
            byte[] bytes = gzip.readNBytes(maxBytes);
            checkSize(bytes.length + (gzip.read() < 0 ? 0L : 1L), maxBytes);
            return new ByteArrayInputStream(bytes);
        } catch (IOException e) {
            throw Status.INTERNAL
                    .withDescription("a message cannot be decompressed: " + e.getMessage())
                    .asRuntimeException();
        }
    }

    /** Uses grpc-java's text, which programs may look for. */
    private static void checkSize(long size, int maxBytes) {
        if (size > maxBytes) {
            throw Status.RESOURCE_EXHAUSTED
                    .withDescription("gRPC message exceeds maximum size " + maxBytes + ": " + size)
                    .asRuntimeException();
        }
    }

    private static final class Plain extends ByteBufInputStream implements KnownLength {
        Plain(ByteBuf bytes) {
            super(bytes);
        }
    }
}
