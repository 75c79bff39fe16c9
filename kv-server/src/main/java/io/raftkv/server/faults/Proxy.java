package io.raftkv.server.faults;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Forwards connections, each through two {@link Wire}s, one for each direction. */
public final class Proxy implements AutoCloseable {

    private static final int CONNECT_TIMEOUT_MILLIS = 2_000;

    @SuppressWarnings("deprecation") // its replacement is missing in Netty 4.1
    private final EventLoopGroup loops = new io.netty.channel.nio.NioEventLoopGroup(1);

    /** A loop that is busy when it is shut down leaves its channels open, so they are closed before. */
    private final ChannelGroup channels = new DefaultChannelGroup(loops.next(), /* stayClosed= */ true);

    /**
     * Starts to listen.
     *
     * @param listen address; port 0 lets the system choose one
     * @param target that each connection leads to
     * @param there direction to the target
     * @param back direction from the target
     * @return the address on which it listens
     * @throws IllegalStateException if that fails
     */
    public InetSocketAddress open(InetSocketAddress listen, InetSocketAddress target, Wire there, Wire back) {
        return open(listen, target, there, back, () -> NOTHING_YET);
    }

    /** The same with a further handler for each accepted connection, which sees the data of both directions. */
    public InetSocketAddress open(
            InetSocketAddress listen,
            InetSocketAddress target,
            Wire there,
            Wire back,
            Supplier<ChannelHandler> observer) {
        var bound = new ServerBootstrap()
                .group(loops)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel accepted) {
                        accepted.pipeline().addLast(observer.get());
                        passOn(accepted, target, there, back);
                    }
                })
                .bind(listen)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IllegalStateException(
                    "cannot listen on " + listen + " for the proxy: " + bound.cause(), bound.cause());
        }
        channels.add(bound.channel());
        return (InetSocketAddress) bound.channel().localAddress();
    }

    private void passOn(Channel accepted, InetSocketAddress target, Wire there, Wire back) {
        var connected = new Bootstrap()
                .group(accepted.eventLoop())
                .channel(NioSocketChannel.class)
                .option(ChannelOption.AUTO_READ, false)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                .handler(NOTHING_YET)
                .connect(target);
        channels.add(accepted);
        channels.add(connected.channel());
        connected.addListener(outcome -> {
            Channel other = connected.channel();
            if (!outcome.isSuccess() || !accepted.isActive()) {
                Pipe.reset(accepted);
                var _ = other.close();
                return;
            }
            accepted.pipeline().addLast(new Pipe(there, accepted, other));
            other.pipeline().addLast(new Pipe(back, other, accepted));
            accepted.config().setAutoRead(true);
            other.config().setAutoRead(true);
        });
    }

    private static final ChannelHandler NOTHING_YET = new ChannelInitializer<Channel>() {
        @Override
        protected void initChannel(Channel channel) {
            // The handlers depend on whether the connection succeeds.
        }
    };

    @Override
    public void close() {
        if (!loops.isShuttingDown()) {
            channels.close().awaitUninterruptibly();
        }
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
