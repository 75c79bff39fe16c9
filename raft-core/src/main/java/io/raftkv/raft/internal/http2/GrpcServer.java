package io.raftkv.raft.internal.http2;

import io.grpc.Context;
import io.grpc.HandlerRegistry;
import io.grpc.InternalServer;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC server on one port. Services run on the event loop of their connection, so they must not block. Thread-safe.
 *
 * <p>A call whose deadline passes is cancelled, but its {@link Context} does not tell the deadline beforehand.
 */
public final class GrpcServer extends Server {

    private final ServerBootstrap sockets;
    private final List<ServerServiceDefinition> services;
    private final Set<Channel> connections = ConcurrentHashMap.newKeySet();
    private final CountDownLatch terminated = new CountDownLatch(1);

    private volatile @Nullable Channel listening;
    private volatile boolean isShutdown;

    /**
     * Prepares a server; {@link #start} opens its port.
     *
     * @param sockets has the event loops, the type of sockets and the local address
     * @param services with their interceptors
     * @param others handles the methods that {@code services} lack; null to answer {@code UNIMPLEMENTED}
     * @param tracers only {@code filterContext}, {@code inboundWireSize} and {@code streamClosed} of its tracers are
     *     called
     * @param pipeline sets up an accepted connection. The handler must be added once the connection is to speak HTTP/2,
     *     behind TLS if that is used. It is also the connection's {@link ServerStreams}
     */
    public GrpcServer(
            ServerBootstrap sockets,
            ConnectionSettings settings,
            List<ServerServiceDefinition> services,
            @Nullable HandlerRegistry others,
            ServerStreamTracer.Factory tracers,
            BiConsumer<Channel, ChannelHandler> pipeline) {
        this.services = List.copyOf(services);
        // gRPC's reflection service finds the server in the context.
        var served = new ServiceRegistry(
                services, others, tracers, Context.ROOT.withValue(InternalServer.SERVER_CONTEXT_KEY, this));
        this.sockets = sockets.childOption(ChannelOption.SO_KEEPALIVE, true).childHandler(new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                connections.add(channel);
                channel.closeFuture().addListener(closed -> {
                    connections.remove(channel);
                    checkTerminated();
                });
                if (isShutdown) {
                    var _ = channel.close();
                } else {
                    pipeline.accept(channel, new ServerConnection(settings, served));
                }
            }
        });
    }

    @Override
    public Server start() throws IOException {
        var bound = sockets.bind().awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException("cannot listen on " + sockets.config().localAddress(), bound.cause());
        }
        listening = bound.channel();
        return this;
    }

    @Override
    public int getPort() {
        var socket = listening;
        return socket != null && socket.localAddress() instanceof InetSocketAddress address ? address.getPort() : -1;
    }

    @Override
    public List<ServerServiceDefinition> getServices() {
        return services;
    }

    @Override
    public List<ServerServiceDefinition> getImmutableServices() {
        return services;
    }

    @Override
    public Server shutdown() {
        return stop(ServerConnection::drain);
    }

    @Override
    public Server shutdownNow() {
        return stop(connection -> {
            connection.flush();
            connection.close(Status.UNAVAILABLE.withDescription("the server stops"));
        });
    }

    private Server stop(Consumer<ServerConnection> ending) {
        isShutdown = true;
        var socket = listening;
        if (socket != null && socket.isOpen()) {
            socket.close().addListener(closed -> checkTerminated());
        }
        for (var channel : List.copyOf(connections)) {
            try {
                channel.eventLoop().execute(() -> end(channel, ending));
            } catch (RejectedExecutionException stopped) {
                connections.remove(channel); // a loop that stops closes its connections
            }
        }
        checkTerminated();
        return this;
    }

    private static void end(Channel channel, Consumer<ServerConnection> ending) {
        var connection = channel.pipeline().get(ServerConnection.class);
        if (connection == null) {
            var _ = channel.close();
        } else {
            ending.accept(connection);
        }
    }

    private void checkTerminated() {
        var socket = listening;
        if (isShutdown && connections.isEmpty() && (socket == null || !socket.isOpen())) {
            terminated.countDown();
        }
    }

    @Override
    public boolean isShutdown() {
        return isShutdown;
    }

    @Override
    public boolean isTerminated() {
        return terminated.getCount() == 0;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return terminated.await(timeout, unit);
    }

    @Override
    public void awaitTermination() throws InterruptedException {
        terminated.await();
    }
}
