package io.raftkv.server.observe;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.timeout.ReadTimeoutException;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An HTTP/1.1 connection, which answers one request and closes. Probes and scrapes arrive only every few seconds, so
 * keeping connections open would save nothing. With one request there is also no order of responses to maintain.
 */
public final class HttpConnection extends SimpleChannelInboundHandler<FullHttpRequest> {

    private static final Logger log = LoggerFactory.getLogger(HttpConnection.class);

    /** Requests to these pages have no relevant body. */
    private static final int MAX_BODY_BYTES = 64 << 10;

    /** How long a client may take to send its request, and to close the connection afterwards. */
    private static final int READ_TIMEOUT_SECONDS = 30;

    private final HttpEndpoints endpoints;

    private HttpConnection(HttpEndpoints endpoints) {
        this.endpoints = endpoints;
    }

    /** Adds handlers for HTTP/1.1 at the end of {@code pipeline}. */
    public static void addTo(ChannelPipeline pipeline, HttpEndpoints endpoints) {
        handlers(endpoints, List.of()).forEach(pipeline::addLast);
    }

    /**
     * Adds handlers for HTTP/1.1 directly after the handler of {@code context}.
     *
     * @param others see all requests before the pages do, and answer some of them
     */
    public static void addAfter(
            ChannelHandlerContext context, HttpEndpoints endpoints, List<? extends ChannelHandler> others) {
        var last = context.name();
        for (var handler : handlers(endpoints, others)) {
            context.pipeline().addAfter(last, null, handler);
            last = context.pipeline().context(handler).name();
        }
    }

    private static List<ChannelHandler> handlers(HttpEndpoints endpoints, List<? extends ChannelHandler> others) {
        var handlers = new ArrayList<ChannelHandler>();
        handlers.add(new ReadTimeoutHandler(READ_TIMEOUT_SECONDS));
        handlers.add(new HttpServerCodec());
        handlers.addAll(others);
        handlers.add(new HttpObjectAggregator(MAX_BODY_BYTES));
        handlers.add(new HttpConnection(endpoints));
        return handlers;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        if (request.decoderResult().isFailure()) {
            send(
                    context,
                    HttpMethod.GET,
                    "",
                    HttpAnswer.text(HttpResponseStatus.BAD_REQUEST.code(), "400: not HTTP/1.1"));
            return;
        }
        var method = request.method();
        var uri = request.uri();
        endpoints
                .answer(method.name(), uri, request.headers())
                .thenAccept(answer -> send(context, method, uri, answer));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!(cause instanceof ReadTimeoutException)) {
            log.debug("HTTP connection failed remote={}", context.channel().remoteAddress(), cause);
        }
        var unused = context.close();
    }

    private void send(ChannelHandlerContext context, HttpMethod method, String uri, HttpAnswer answer) {
        var body = answer.body().getBytes(StandardCharsets.UTF_8);
        var content = method.equals(HttpMethod.HEAD) ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(body);
        var response =
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(answer.status()), content);
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, answer.contentType())
                .set(HttpHeaderNames.CONTENT_LENGTH, body.length)
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        if (answer.status() == HttpResponseStatus.METHOD_NOT_ALLOWED.code() || method.equals(HttpMethod.OPTIONS)) {
            response.headers().set(HttpHeaderNames.ALLOW, String.join(", ", endpoints.methods(uri)));
        }
        context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    }
}
