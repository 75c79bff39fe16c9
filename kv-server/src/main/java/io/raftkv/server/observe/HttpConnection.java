package io.raftkv.server.observe;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.ReadTimeoutException;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An HTTP/1.1 connection to a port for pages, which answers one request and closes. Probes and scrapes arrive only every few seconds, so
 * keeping connections open would save nothing. With one request there is also no order of responses to maintain.
 */
public final class HttpConnection extends SimpleChannelInboundHandler<FullHttpRequest> {

    private static final Logger log = LoggerFactory.getLogger(HttpConnection.class);

    /** Requests to these pages have no relevant body. */
    public static final int MAX_BODY_BYTES = 64 << 10;

    /** How long a client may take to send its request, and to close the connection afterwards. */
    public static final int READ_TIMEOUT_SECONDS = 30;

    private static final int MAX_HEADER_BYTES = 16 << 10;

    private final HttpEndpoints endpoints;

    private HttpConnection(HttpEndpoints endpoints) {
        this.endpoints = endpoints;
    }

    /** A codec for HTTP/1.1 that accepts headers as large as HTTP/2 does. */
    public static HttpServerCodec codec() {
        return new HttpServerCodec(
                new HttpDecoderConfig().setMaxHeaderSize(MAX_HEADER_BYTES).setMaxInitialLineLength(MAX_HEADER_BYTES));
    }

    /** Adds handlers for HTTP/1.1 at the end of {@code pipeline}. */
    public static void addTo(ChannelPipeline pipeline, HttpEndpoints endpoints) {
        pipeline.addLast(
                new ReadTimeoutHandler(READ_TIMEOUT_SECONDS),
                codec(),
                new HttpObjectAggregator(MAX_BODY_BYTES),
                new HttpConnection(endpoints));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        var response = request.decoderResult().isFailure()
                ? CompletableFuture.completedFuture(malformed())
                : answer(endpoints, request, context.channel());
        var _ = response.thenAccept(ready -> context.writeAndFlush(ready).addListener(ChannelFutureListener.CLOSE));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!(cause instanceof ReadTimeoutException)) {
            log.debug("HTTP connection failed remote={}", context.channel().remoteAddress(), cause);
        }
        var _ = context.close();
    }

    /** The response to a request for a page, on any port. The future never fails. */
    public static CompletionStage<FullHttpResponse> answer(
            HttpEndpoints endpoints, HttpRequest request, Channel connection) {
        var method = request.method();
        var uri = request.uri();
        if (method.equals(HttpMethod.POST) && isOfAnotherOrigin(request)) {
            return CompletableFuture.completedFuture(responseOf(HttpAnswer.text(
                    HttpResponseStatus.FORBIDDEN.code(), "403: web pages of another origin have no access")));
        }
        var tls = connection.pipeline().get(SslHandler.class);
        var session = tls == null ? null : tls.engine().getSession();
        return endpoints.answer(method.name(), uri, request.headers(), session).thenApply(answer -> {
            var response = responseOf(answer);
            if (answer.status() == HttpResponseStatus.METHOD_NOT_ALLOWED.code() || method.equals(HttpMethod.OPTIONS)) {
                response.headers().set(HttpHeaderNames.ALLOW, String.join(", ", endpoints.methods(uri)));
            }
            return method.equals(HttpMethod.HEAD) ? response.replace(Unpooled.EMPTY_BUFFER) : response;
        });
    }

    /**
     * Whether a web page of another origin has made this request. Browsers send requests of any page to any server, so a page
     * could otherwise change a server that only its reader can reach.
     */
    public static boolean isOfAnotherOrigin(HttpRequest request) {
        var origin = request.headers().get(HttpHeaderNames.ORIGIN);
        var host = String.valueOf(request.headers().get(HttpHeaderNames.HOST));
        return origin != null && !origin.equals("http://" + host) && !origin.equals("https://" + host);
    }

    /** The response to a request that cannot be parsed. */
    public static FullHttpResponse malformed() {
        return responseOf(HttpAnswer.text(
                HttpResponseStatus.BAD_REQUEST.code(),
                "400: not HTTP/1.1, or its headers have more than " + (MAX_HEADER_BYTES >> 10) + " KiB"));
    }

    private static FullHttpResponse responseOf(HttpAnswer answer) {
        var body = answer.body().getBytes(StandardCharsets.UTF_8);
        var response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(answer.status()), Unpooled.wrappedBuffer(body));
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, answer.contentType())
                .set(HttpHeaderNames.CONTENT_LENGTH, body.length)
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        return response;
    }
}
