package io.raftkv.server.api.json;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.netty.util.ReferenceCountUtil;
import io.raftkv.server.budget.MemoryAccount;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The requests on one HTTP/1.1 connection, one after the other. A client may keep it open for further calls with JSON. */
final class Http1Requests extends ChannelDuplexHandler {

    private static final Logger LOG = LoggerFactory.getLogger(Http1Requests.class);

    /** How long a client may keep the connection open without another request. */
    private static final int IDLE_SECONDS = 300;

    private final HttpApi api;
    private final MemoryAccount account;
    private @Nullable HttpExchange exchange;

    /** Whether the current request is complete, and its response is not. */
    private boolean isAnswering;

    private @Nullable ChannelPromise closing;

    Http1Requests(HttpApi api, MemoryAccount account) {
        this.api = api;
        this.account = account;
    }

    /** Closes a connection whose client is silent, unless the server itself has stopped reading. */
    static ReadTimeoutHandler readTimeout(int seconds) {
        return new ReadTimeoutHandler(seconds) {
            @Override
            protected void readTimedOut(ChannelHandlerContext context) throws Exception {
                if (context.channel().config().isAutoRead()) {
                    super.readTimedOut(context);
                }
            }
        };
    }

    /**
     * Discards a request that arrives before the previous one is answered, and closes the connection after that answer.
     * HTTP allows clients to send requests early, but they must repeat those without an answer.
     */
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        try {
            if (isAnswering) {
                closing = closing == null ? context.newPromise() : closing;
                return;
            }
            if (message instanceof HttpRequest request) {
                exchange = new HttpExchange(api, request, new Writer(context, request), context.channel(), account);
            }
            if (message instanceof HttpContent part && exchange != null) {
                receive(context, exchange, part);
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    private void receive(ChannelHandlerContext context, HttpExchange current, HttpContent part) {
        if (part.decoderResult().isFailure()) {
            current.refuseAsMalformed();
            return;
        }
        isAnswering = part instanceof LastHttpContent;
        if (isAnswering && context.pipeline().get(ReadTimeoutHandler.class) != null) {
            context.pipeline().remove(ReadTimeoutHandler.class);
        }
        current.onData(part.content(), isAnswering);
    }

    private void answered(ChannelHandlerContext context, boolean keepAlive) {
        endExchange();
        isAnswering = false;
        if (closing != null) {
            var _ = context.close(closing);
        } else if (!keepAlive) {
            var _ = context.close();
        } else if (context.channel().isActive()) {
            context.channel().config().setAutoRead(true);
            if (context.pipeline().get(ReadTimeoutHandler.class) == null) {
                context.pipeline().addBefore(context.name(), null, readTimeout(IDLE_SECONDS));
            }
        }
    }

    private void endExchange() {
        var ended = exchange;
        exchange = null;
        if (ended != null) {
            ended.onEnd();
        }
    }

    /** Delays closing until the current request is answered, which ends soon or is ended when the server stops. */
    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        if (isAnswering && context.channel().isActive()) {
            closing = promise;
        } else {
            var _ = context.close(promise);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        endExchange();
        context.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOG.debug("HTTP connection failed remote={}", context.channel().remoteAddress(), cause);
        var _ = context.close();
    }

    private final class Writer implements ResponseWriter {
        private final ChannelHandlerContext context;
        private final HttpVersion version;
        private boolean keepAlive;

        /** Whether the client waits for permission before it sends its body. */
        private boolean expectsContinue;

        Writer(ChannelHandlerContext context, HttpRequest request) {
            this.context = context;
            this.version = request.protocolVersion();
            this.keepAlive =
                    HttpUtil.isKeepAlive(request) && request.decoderResult().isSuccess();
            this.expectsContinue = HttpUtil.is100ContinueExpected(request);
        }

        @Override
        public void head(HttpResponse head) {
            // After a refusal, a client that was waiting may or may not send its body.
            keepAlive &= HttpUtil.isKeepAlive(head) && (isAnswering || !expectsContinue);
            keepAlive &= closing == null;
            if (!HttpUtil.isContentLengthSet(head)) {
                if (version.equals(HttpVersion.HTTP_1_0)) {
                    keepAlive = false; // it has no chunks, so a stream ends with its connection
                } else {
                    HttpUtil.setTransferEncodingChunked(head, true);
                }
            }
            HttpUtil.setKeepAlive(head, keepAlive);
            var _ = context.write(head, context.voidPromise());
        }

        @Override
        public void content(ByteBuf content, boolean isLast, Runnable sent) {
            context.writeAndFlush(isLast ? new DefaultLastHttpContent(content) : new DefaultHttpContent(content))
                    .addListener(written -> {
                        if (written.isSuccess()) {
                            sent.run();
                        }
                        if (isLast) {
                            answered(context, keepAlive);
                        }
                    });
        }

        @Override
        public void setReading(boolean isReading) {
            context.channel().config().setAutoRead(isReading);
            if (isReading && expectsContinue && !isAnswering) {
                expectsContinue = false;
                var proceed = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE);
                var _ = context.writeAndFlush(proceed, context.voidPromise());
            }
        }
    }
}
