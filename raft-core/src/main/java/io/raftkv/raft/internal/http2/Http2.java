package io.raftkv.raft.internal.http2;

import io.grpc.HandlerRegistry;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.handler.ssl.SslContext;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The implementations of HTTP/2 that can carry gRPC. They work together, so each process can choose its own. Every gRPC
 * port and every {@link ClientChannel} is created here, so the choice holds for all of them. A channel for concurrent calls is always
 * grpc-netty's, because this package has none.
 */
public enum Http2 {
    /** This package. */
    LEAN,
    /** gRPC's own transport, which needs more processor time. */
    GRPC_NETTY;

    /** The system property that chooses: {@code lean}, the default, or {@code grpc-netty}. */
    public static final String PROPERTY = "raftkv.http2";

    /** Bytes that a call may buffer before it is not ready. Further messages wait in the caller's queue, where they are counted. */
    static final int READY_BYTES = 1 << 20;

    /**
     * The implementation that {@link #PROPERTY} names.
     *
     * @throws IllegalArgumentException if it names neither
     */
    public static Http2 chosen() {
        String name = System.getProperty(PROPERTY, "lean");
        return switch (name) {
            case "lean" -> LEAN;
            case "grpc-netty" -> GRPC_NETTY;
            default ->
                throw new IllegalArgumentException("-D" + PROPERTY + "=" + name + ": must be lean or grpc-netty");
        };
    }

    /**
     * A server that has not started yet. The first six parameters are those of {@link GrpcServer}; with grpc-netty,
     * {@code negotiation} takes the place of {@code pipeline}, and sets up TLS and other protocols.
     */
    public Server newServer(
            ServerBootstrap sockets,
            ConnectionSettings settings,
            List<ServerServiceDefinition> services,
            @Nullable HandlerRegistry others,
            ServerStreamTracer.Factory tracers,
            BiConsumer<Channel, ChannelHandler> pipeline,
            Consumer<NettyServerBuilder> negotiation) {
        if (this == LEAN) {
            return new GrpcServer(sockets, settings, services, others, tracers, pipeline);
        }
        var socket = sockets.config();
        var builder = settings.applyTo(NettyServerBuilder.forAddress(socket.localAddress()))
                .channelFactory(socket.channelFactory()::newChannel)
                .bossEventLoopGroup(socket.group())
                .workerEventLoopGroup(socket.childGroup())
                .addServices(services)
                .addStreamTracerFactory(tracers)
                .fallbackHandlerRegistry(others);
        negotiation.accept(builder);
        return builder.build();
    }

    /** A channel that has not connected yet. The other parameters are those of {@link LeanChannel}. */
    public ClientChannel newChannel(
            Bootstrap socket,
            ConnectionSettings settings,
            @Nullable SslContext tls,
            String authority,
            int connectTimeoutMillis) {
        if (this == LEAN) {
            socket.option(ChannelOption.CONNECT_TIMEOUT_MILLIS, connectTimeoutMillis);
            if (Epoll.isAvailable()) {
                socket.option(EpollChannelOption.TCP_USER_TIMEOUT, (int)
                        settings.pingTimeout().toMillis());
            }
            return new LeanChannel(socket, settings, tls, authority);
        }
        var config = socket.config();
        var channel = secured(NettyChannelBuilder.forAddress(config.remoteAddress()), tls)
                .overrideAuthority(authority)
                .eventLoopGroup(config.group())
                .channelFactory(config.channelFactory()::newChannel, InetSocketAddress.class)
                .directExecutor()
                .offloadExecutor(config.group())
                .disableRetry()
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, connectTimeoutMillis)
                .keepAliveTime(settings.pingInterval().toNanos(), TimeUnit.NANOSECONDS)
                .keepAliveTimeout(settings.pingTimeout().toNanos(), TimeUnit.NANOSECONDS)
                .maxInboundMessageSize(settings.maxMessageBytes())
                .build();
        return new GrpcNettyChannel(channel);
    }

    /** Sets up TLS, or plain text if {@code tls} is null, without a proxy. */
    public static NettyChannelBuilder secured(NettyChannelBuilder channel, @Nullable SslContext tls) {
        channel.proxyDetector(target -> null).disableServiceConfigLookUp();
        return tls == null ? channel.usePlaintext() : channel.sslContext(tls);
    }
}
