package io.raftkv.server.faults;

import static java.nio.charset.StandardCharsets.US_ASCII;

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
import java.util.regex.Pattern;

/**
 * Breaks a client's connection when the server answers its next request, so that the request has its effect, but the client cannot
 * know. Pings, watches and the renewals of leases do not count: in HTTP/2 their request never ends, and in HTTP/1 they are known by
 * their path. Thread-safe.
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
    private static final Frame OF_HTTP_1 = new Frame(HEADERS, END_STREAM, 0);

    /** The beginning of a request of HTTP/1 that is not a stream, or of a response other than "100 Continue". */
    private static final Pattern START_LINE =
            Pattern.compile("[A-Z]+ (?!/v3\\w*/(watch|lease/keepalive|election/observe))/|HTTP/1\\.\\d [2-5]");

    private static final int START_LINE_BYTES = 64;

    private final AtomicBoolean isArmed = new AtomicBoolean();
    private final Runnable onLoss;

    /** Tells nobody of a loss. */
    public ResponseLoss() {
        this(() -> {});
    }

    /** Runs {@code onLoss}, which must not block, on the proxy's thread just before it breaks a connection. */
    public ResponseLoss(Runnable onLoss) {
        this.onLoss = onLoss;
    }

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
                    onLoss.run();
                    Pipe.reset(context.channel());
                }
            }
            var unused = context.write(message, promise);
        }

        private List<Frame> framesOf(ByteBuf data, Frames direction) {
            if (isHttp2) {
                return direction.read(data).stream()
                        .filter(frame -> frame.type() == DATA || frame.type() == HEADERS)
                        .toList();
            }
            String start =
                    data.toString(data.readerIndex(), Math.min(data.readableBytes(), START_LINE_BYTES), US_ASCII);
            return START_LINE.matcher(start).lookingAt() ? List.of(OF_HTTP_1) : List.of();
        }
    }
}
