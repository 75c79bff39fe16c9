package io.raftkv.server.faults;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Breaks a client's connection when the server answers its next request, so that the request has its effect, but the client cannot
 * know. In HTTP/2, only a call whose request has ended counts, so pings, watches and the renewals of leases do not. Thread-safe.
 */
public final class ResponseLoss {
    private static final int PREFACE_BYTES = 24;
    private static final int HEADER_BYTES = 9;
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int END_STREAM = 1;

    /** "PR", with which only the preface of HTTP/2 begins. */
    private static final short PREFACE_START = 0x5052;

    /** Stands for the only request that HTTP/1 has at a time. */
    private static final int OF_HTTP_1 = 0;

    private final AtomicBoolean isArmed = new AtomicBoolean();

    /** Sets whether the response to the next request, on any connection, is lost. */
    public void setArmed(boolean armed) {
        isArmed.set(armed);
    }

    public boolean isArmed() {
        return isArmed.get();
    }

    /** For one connection that a {@link Proxy} has accepted. */
    public ChannelHandler newHandler() {
        return new Connection();
    }

    private record Frame(int type, int flags, int stream) {}

    /** Finds the headers of frames (RFC 9113, 4.1) in one direction, wherever its bytes are split. */
    private static final class Frames {
        private final ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
        private int toSkip;

        Frames(int toSkip) {
            this.toSkip = toSkip;
        }

        List<Frame> read(ByteBuf data) {
            var frames = new ArrayList<Frame>();
            for (ByteBuf rest = data.duplicate(); rest.isReadable(); ) {
                int skipped = Math.min(toSkip, rest.readableBytes());
                toSkip -= skipped;
                if (rest.skipBytes(skipped).isReadable()
                        && !header.put(rest.readByte()).hasRemaining()) {
                    toSkip = header.getInt(0) >>> Byte.SIZE;
                    frames.add(new Frame(header.get(3), header.get(4), header.getInt(5)));
                    header.clear();
                }
            }
            return frames;
        }
    }

    private final class Connection extends ChannelDuplexHandler {
        private final Frames requests = new Frames(PREFACE_BYTES);
        private final Frames responses = new Frames(0);

        /** The streams that began while the loss was armed, and those of them whose request has ended. */
        private final Set<Integer> begun = new HashSet<>();

        private final Set<Integer> asked = new HashSet<>();
        private boolean hasRead;
        private boolean isHttp2 = true;

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            var data = (ByteBuf) message;
            if (!hasRead) {
                hasRead = true;
                isHttp2 = data.isReadable(Short.BYTES) && data.getShort(data.readerIndex()) == PREFACE_START;
            }
            for (Frame frame : framesOf(data, requests)) {
                if (frame.type() == HEADERS && isArmed.get()) {
                    begun.add(frame.stream());
                }
                if ((frame.flags() & END_STREAM) != 0 && begun.remove(frame.stream())) {
                    asked.add(frame.stream());
                }
            }
            context.fireChannelRead(message);
        }

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            for (Frame frame : framesOf((ByteBuf) message, responses)) {
                // A server may send the first headers before it has done anything.
                boolean isResult = frame.type() == DATA || (frame.flags() & END_STREAM) != 0;
                if (isResult && asked.remove(frame.stream()) && isArmed.getAndSet(false)) {
                    Pipe.reset(context.channel());
                }
            }
            var unused = context.write(message, promise);
        }

        private List<Frame> framesOf(ByteBuf data, Frames direction) {
            return isHttp2
                    ? direction.read(data).stream()
                            .filter(frame -> frame.type() == DATA || frame.type() == HEADERS)
                            .toList()
                    : List.of(new Frame(HEADERS, END_STREAM, OF_HTTP_1));
        }
    }
}
