package io.raftkv.jepsen.sequence.connections;

import static io.raftkv.jepsen.sequence.ScenarioFailure.mismatch;
import static io.raftkv.jepsen.sequence.ScenarioFailure.require;
import static io.raftkv.jepsen.sequence.ScenarioFailure.until;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http2.DefaultHttp2PingFrame;
import io.netty.handler.codec.http2.Http2FrameCodec;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.netty.handler.codec.http2.Http2StreamFrameToHttpObjectCodec;
import io.netty.handler.ssl.SslContext;
import io.raftkv.jepsen.sequence.PeerNetwork;
import io.raftkv.jepsen.sequence.VirtualTime;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One TCP connection, which never reconnects. Netty checks that the server obeys HTTP and its flow control. */
final class Connection extends SimpleChannelInboundHandler<Object> {
    /** One unread stream leaves enough of the connection's window for the others, but three busy ones exhaust it. */
    private static final int STREAM_WINDOW = 30_000;

    private static final int SERVER_WINDOW = 1 << 20;
    private static final EventLoopGroup LOOP = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());

    final Channel channel = new NioSocketChannel();
    private final Http2FrameCodec http2 = Http2FrameCodecBuilder.forClient()
            .initialSettings(new Http2Settings().initialWindowSize(STREAM_WINDOW))
            .build();
    private final boolean isHttp2;
    private volatile long answeredPing;

    Connection(int server, int port, @Nullable SslContext tls, boolean isHttp2) {
        this.isHttp2 = isHttp2;
        if (tls != null) {
            channel.pipeline().addLast(tls.newHandler(channel.alloc(), PeerNetwork.host(server), port));
        }
        if (isHttp2) {
            channel.pipeline().addLast(http2, new Http2MultiplexHandler(this), this);
        } else {
            channel.pipeline().addLast(new HttpClientCodec());
        }
        LOOP.register(channel).syncUninterruptibly();
        channel.connect(new InetSocketAddress(PeerNetwork.host(server), port)).syncUninterruptibly();
        settle();
    }

    /** Lets the servers process what was sent: virtual time passes only when they are idle. */
    static void settle() {
        VirtualTime.sleep(Duration.ofMillis(1));
    }

    /** Starts a request. Its headers are sent with the first part of its body. */
    Call start(String name, String method, String path, Map<String, String> headers) {
        require(channel.isActive(), name + ": expected an open connection, but the server has closed it");
        var streams = new Http2StreamChannelBootstrap(channel).handler(new Http2StreamFrameToHttpObjectCodec(false));
        var stream = isHttp2 ? streams.open().syncUninterruptibly().getNow() : channel;
        var call = new Call(name, stream, headers.containsValue("application/grpc"));
        var head = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.valueOf(method), path);
        headers.forEach(head.headers()::set);
        var _ = stream.pipeline().addLast(call).write(head);
        return call;
    }

    /** Returns true if the server answers, and false if it closes the connection. */
    boolean ping(long payload) {
        var _ = channel.writeAndFlush(new DefaultHttp2PingFrame(payload));
        until("a ping has no answer", () -> answeredPing == payload || !channel.isActive());
        return answeredPing == payload;
    }

    /** The server refills its window when half is used, so a leak shows long before it stalls a call. */
    void requireWindow(String name) {
        var state = http2.connection();
        var size = LOOP.submit(() -> state.remote().flowController().windowSize(state.connectionStream()));
        int bytes = size.syncUninterruptibly().getNow();
        if (isHttp2 && (bytes < SERVER_WINDOW / 2 || bytes > SERVER_WINDOW)) {
            throw mismatch("the HTTP/2 window of the idle connection for " + name, bytes, "512 KiB to 1 MiB");
        }
    }

    /** Closes the socket without notice in HTTP/2 or TLS. */
    void drop() {
        LOOP.execute(() -> channel.unsafe().close(channel.voidPromise()));
        settle();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, Object frame) {
        http2.connection().local().maxActiveStreams(Integer.MAX_VALUE); // the server must enforce its limit itself
        if (frame instanceof DefaultHttp2PingFrame ping && ping.ack()) {
            answeredPing = ping.content();
        }
    }
}
