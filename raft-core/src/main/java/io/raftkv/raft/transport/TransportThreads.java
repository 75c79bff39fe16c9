package io.raftkv.raft.transport;

import io.grpc.Server;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ReflectiveChannelFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * The threads that do all work of a transport, and the type of sockets for them: epoll's if its native library is
 * available, otherwise Java's own. They serve all peers in both directions. On a machine with few cores there is only
 * one thread, so messages to two peers need one wake-up.
 *
 * @param group the event loops, whose threads start when they are first needed
 * @param channelType type of the sockets that connect
 * @param serverChannelType type of the sockets that listen
 */
record TransportThreads(
        EventLoopGroup group, Class<? extends Channel> channelType, Class<? extends ServerChannel> serverChannelType) {

    private static final int CORES_FOR_ONE_THREAD = 4;

    /** How long the threads may take to close their sockets when they are stopped. */
    private static final long STOP_MILLIS = 500;

    static TransportThreads create(String name) {
        var threads = new DefaultThreadFactory(name, true);
        int count = Runtime.getRuntime().availableProcessors() <= CORES_FOR_ONE_THREAD ? 1 : 2;
        return Epoll.isAvailable()
                ? new TransportThreads(
                        new MultiThreadIoEventLoopGroup(count, threads, EpollIoHandler.newFactory()),
                        EpollSocketChannel.class,
                        EpollServerSocketChannel.class)
                : new TransportThreads(
                        new MultiThreadIoEventLoopGroup(count, threads, NioIoHandler.newFactory()),
                        NioSocketChannel.class,
                        NioServerSocketChannel.class);
    }

    /** The next event loop, in turn. */
    EventLoop next() {
        return group.next();
    }

    /** A listening socket with a handler that receives the accepted connections. */
    ServerChannel newServerChannel(ChannelHandler handler) {
        var channel = new ReflectiveChannelFactory<>(serverChannelType).newChannel();
        channel.pipeline().addLast(handler);
        return channel;
    }

    /** Stops the threads when this server has terminated. Does not block. */
    void closeAfter(Server server) {
        Thread.startVirtualThread(() -> {
            try {
                server.awaitTermination();
                close();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /** Closes all sockets and stops the threads. Returns when they have stopped, or after a short timeout. */
    void close() {
        group.shutdownGracefully(0, STOP_MILLIS, TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(2 * STOP_MILLIS, TimeUnit.MILLISECONDS);
    }
}
