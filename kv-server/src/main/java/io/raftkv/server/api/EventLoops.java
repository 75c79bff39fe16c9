package io.raftkv.server.api;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/**
 * The threads that read from and write to clients, and the type of their sockets: epoll if its native library is
 * available, otherwise Java's.
 *
 * @param acceptors one thread that only accepts connections
 * @param workers one thread for every two cores. The other half of the cores is left for processing the calls. Also,
 *     the more connections a thread serves, the more calls it hands over in one batch
 * @param channelType the type of the listening channels
 */
record EventLoops(EventLoopGroup acceptors, EventLoopGroup workers, Class<? extends ServerChannel> channelType) {

    private static final long STOP_MILLIS = 500;

    static {
        if (!Epoll.isAvailable() && System.getProperty("os.name", "").equals("Linux")) {
            LoggerFactory.getLogger(EventLoops.class)
                    .warn(
                            "epoll is not available, so a peer that vanishes is noticed later; if the temporary directory is read-only or noexec, name another with RAFTKV_JAVA_OPTS=-Dio.netty.native.workdir=DIR cause={}",
                            String.valueOf(Epoll.unavailabilityCause()));
        }
    }

    static EventLoops create() {
        int workers = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
        var channelType = Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
        return new EventLoops(group("accept", 1), group("client", workers), channelType);
    }

    private static EventLoopGroup group(String name, int threads) {
        var handlers = Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
        return new MultiThreadIoEventLoopGroup(threads, new DefaultThreadFactory(name, true), handlers);
    }

    /** Closes all connections and stops the threads. Returns when they have ended, or after a short timeout. */
    void close() {
        var acceptorsGone = acceptors.shutdownGracefully(0, STOP_MILLIS, TimeUnit.MILLISECONDS);
        var workersGone = workers.shutdownGracefully(0, STOP_MILLIS, TimeUnit.MILLISECONDS);
        acceptorsGone.awaitUninterruptibly(2 * STOP_MILLIS);
        workersGone.awaitUninterruptibly(2 * STOP_MILLIS);
    }
}
