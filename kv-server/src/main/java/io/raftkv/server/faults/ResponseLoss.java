package io.raftkv.server.faults;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Breaks a client's connection when the server answers its next request, so that the request has its effect, but the client cannot
 * know. Pings, watches and the renewals of leases do not count. Thread-safe.
 */
public final class ResponseLoss {
    private static final int PREFACE_BYTES = 24;
    private static final int HEADER_BYTES = 9;
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int END_STREAM = 1;

    /** "PR", with which only the preface of HTTP/2 begins. */
    private static final short PREFACE_START = 0x5052;

    /** The stream of the only request that HTTP/1 has at a time. */
    private static final int OF_HTTP_1 = 0;

    private static final Pattern REQUEST_LINE = Pattern.compile("[A-Z]+ (/[^ ?]*)");

    /** The beginning of a response of HTTP/1 other than "100 Continue". */
    private static final Pattern STATUS_LINE = Pattern.compile("HTTP/1\\.\\d [2-5]");

    private static final int START_LINE_BYTES = 64;

    /** The paths, in gRPC and in JSON, of the streams that a client's library keeps in the background. */
    private static final Pattern BACKGROUND =
            Pattern.compile("/[\\w.]+/(Watch|LeaseKeepAlive|Observe)|/v3\\w*/(watch|lease/keepalive|election/observe)");

    /** A new object for each loss, so that a request that began for an earlier one is not hit; null if none is armed. */
    private final AtomicReference<@Nullable Object> armed = new AtomicReference<>();

    private final Consumer<String> onLoss;

    /** Tells nobody of a loss. */
    public ResponseLoss() {
        this(path -> {});
    }

    /** Like {@link #ResponseLoss(Consumer)}, for a caller that needs no path. */
    public ResponseLoss(Runnable onLoss) {
        this(path -> onLoss.run());
    }

    /** {@code onLoss} gets the path of the request, on the proxy's thread just before it breaks a connection. It must not block. */
    public ResponseLoss(Consumer<String> onLoss) {
        this.onLoss = onLoss;
    }

    /** Sets whether the response to the next request, on any connection, is lost. */
    public void setArmed(boolean isArmed) {
        armed.set(isArmed ? new Object() : null);
    }

    public boolean isArmed() {
        return armed.get() != null;
    }

    /** For one connection that a {@link Proxy} has accepted. */
    public ChannelHandler newHandler() {
        return new Connection();
    }

    private record Frame(int type, int flags, int stream) {}

    /** Finds the headers of frames (RFC 9113, 4.1) in the responses, wherever their bytes are split. */
    private static final class Frames {
        private final ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
        private int toSkip;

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

    /** A request that began while {@code loss} was armed. */
    private record Request(String path, Object loss) {}

    private final class Connection extends ChannelDuplexHandler {
        private final Frames responses = new Frames();
        private final Map<Integer, Request> asked = new HashMap<>();

        /** Must see all requests, because HTTP/2 compresses a path by referring to earlier ones. The server enforces the limits. */
        private final DefaultHttp2FrameReader requests =
                new DefaultHttp2FrameReader(new DefaultHttp2HeadersDecoder(false, Integer.MAX_VALUE));

        private final ByteBuf unread = Unpooled.buffer();
        private boolean hasRead;
        private boolean isHttp2 = true;
        private int prefaceLeft = PREFACE_BYTES;

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            var data = (ByteBuf) message;
            if (!hasRead) {
                hasRead = true;
                isHttp2 = data.isReadable(Short.BYTES) && data.getShort(data.readerIndex()) == PREFACE_START;
            }
            if (isHttp2) {
                readFrames(context, data.duplicate());
            } else {
                var line = REQUEST_LINE.matcher(startOf(data));
                if (line.lookingAt()) {
                    begin(OF_HTTP_1, line.group(1));
                }
            }
            context.fireChannelRead(message);
        }

        private void readFrames(ChannelHandlerContext context, ByteBuf data) {
            int skipped = Math.min(prefaceLeft, data.readableBytes());
            prefaceLeft -= skipped;
            unread.discardReadBytes().writeBytes(data.skipBytes(skipped));
            try {
                requests.maxFrameSize(Http2CodecUtil.MAX_FRAME_SIZE_UPPER_BOUND);
                requests.readFrame(context, unread, new Http2FrameAdapter() {
                    @Override
                    public void onHeadersRead(
                            ChannelHandlerContext context,
                            int stream,
                            Http2Headers headers,
                            int padding,
                            boolean ends) {
                        if (headers.path() != null) {
                            begin(stream, headers.path().toString());
                        }
                    }

                    @Override
                    public void onHeadersRead(
                            ChannelHandlerContext context,
                            int stream,
                            Http2Headers headers,
                            int parent,
                            short weight,
                            boolean isExclusive,
                            int padding,
                            boolean ends) {
                        onHeadersRead(context, stream, headers, padding, ends);
                    }
                });
            } catch (Http2Exception malformed) {
                // The server gets the same bytes, and refuses them.
            }
        }

        private void begin(int stream, String path) {
            Object loss = armed.get();
            if (loss != null && !BACKGROUND.matcher(path).lookingAt()) {
                asked.put(stream, new Request(path, loss));
            }
        }

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            for (int stream : answeredBy((ByteBuf) message)) {
                Request request = asked.remove(stream);
                if (request != null && armed.compareAndSet(request.loss(), null)) {
                    onLoss.accept(request.path());
                    Pipe.reset(context.channel());
                }
            }
            var _ = context.write(message, promise);
        }

        private List<Integer> answeredBy(ByteBuf data) {
            if (!isHttp2) {
                return STATUS_LINE.matcher(startOf(data)).lookingAt() ? List.of(OF_HTTP_1) : List.of();
            }
            // A server may send the first headers before it has done anything.
            return responses.read(data).stream()
                    .filter(frame ->
                            frame.type() == DATA || (frame.type() == HEADERS && (frame.flags() & END_STREAM) != 0))
                    .map(Frame::stream)
                    .toList();
        }

        private static String startOf(ByteBuf data) {
            return data.toString(data.readerIndex(), Math.min(data.readableBytes(), START_LINE_BYTES), US_ASCII);
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            requests.close();
        }
    }
}
