package io.raftkv.server.api.port;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.raftkv.common.EventLoops;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.config.Url;
import io.raftkv.server.observe.HttpConnection;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The client and metrics ports of a server that waits for other members before its first start. They answer the probes
 * for liveness with 200, because a restart would not help, and all other requests of HTTP/1.1 with 503 and the reason.
 * Connections of gRPC are closed before a client can send a call. For use by one thread.
 */
public final class WaitingPorts implements AutoCloseable {

    private static final Pattern LIVENESS =
            Pattern.compile("/livez(/serializable_read)?(\\?.*)?|/health\\?(.*&)?serializable=true(&.*)?");

    private static final int READ_TIMEOUT_SECONDS = 30;

    private final ServerConfig config;
    private final List<Channel> channels = new ArrayList<>();
    private @Nullable EventLoops loops;
    private volatile String reason = "";

    /** Opens no port yet. */
    public WaitingPorts(ServerConfig config) {
        this.config = config;
    }

    /**
     * Shows why the server waits. The first call opens the ports.
     *
     * @throws io.raftkv.server.config.StartRefusedException if a port cannot be opened or a TLS file cannot be used
     */
    public void show(String newReason) {
        reason = newReason;
        if (loops != null) {
            return;
        }
        var tls = ClientTls.contextOf(config, ClientTls.Versions.HTTP_1)
                .map(SecuredChannels::new)
                .orElse(null);
        var threads = EventLoops.forClients(config.name());
        loops = threads;
        config.client().listen().forEach(url -> listen(url, ClientPorts.CLIENT_FLAG, threads, tls));
        config.metricsUrls().forEach(url -> listen(url, ClientPorts.METRICS_FLAG, threads, tls));
    }

    private void listen(Url url, String flag, EventLoops threads, @Nullable SecuredChannels tls) {
        var bound = new ServerBootstrap()
                .group(threads.acceptors(), threads.workers())
                .channel(threads.serverSocketType())
                .handler(ConnectionLimit.forMetrics())
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (tls != null && url.scheme() == Url.Scheme.HTTPS) {
                            tls.addTo(channel.pipeline());
                        }
                        channel.pipeline()
                                .addLast(
                                        new ReadTimeoutHandler(READ_TIMEOUT_SECONDS),
                                        HttpConnection.codec(),
                                        new Answer());
                    }
                })
                .bind(url.resolve(flag))
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw ClientPorts.cannotListen(url, flag, bound.cause());
        }
        channels.add(bound.channel());
    }

    /** Returns when the ports are free. The second call has no effect. */
    @Override
    public void close() {
        channels.forEach(channel -> channel.close().awaitUninterruptibly());
        channels.clear();
        if (loops != null) {
            loops.close();
            loops = null;
        }
    }

    private final class Answer extends SimpleChannelInboundHandler<HttpRequest> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpRequest request) {
            if (request.decoderResult().isFailure() || request.protocolVersion().majorVersion() != 1) {
                var _ = context.close();
                return;
            }
            boolean isAlive = LIVENESS.matcher(request.uri()).matches();
            var body = (isAlive ? "ok\n" : "503: not a member yet: " + reason + "\n").getBytes(StandardCharsets.UTF_8);
            var response = new DefaultFullHttpResponse(
                    HttpVersion.HTTP_1_1,
                    isAlive ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE,
                    Unpooled.wrappedBuffer(body));
            response.headers()
                    .set(HttpHeaderNames.CONTENT_TYPE, "text/plain; charset=utf-8")
                    .set(HttpHeaderNames.CONTENT_LENGTH, body.length)
                    .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
            context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var _ = context.close();
        }
    }
}
