package io.raftkv.raft.internal.transport;

import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ServerChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.raftkv.common.DependencyVersions;
import io.raftkv.common.EventLoops;
import io.raftkv.common.HostResolver;
import io.raftkv.common.tls.HandshakeFailure;
import io.raftkv.raft.internal.http2.CallReset;
import io.raftkv.raft.internal.http2.ConnectionSettings;
import io.raftkv.raft.internal.http2.Http2;
import io.raftkv.raft.transport.GrpcTransport;
import io.raftkv.raft.transport.GrpcTransportConfig;
import io.raftkv.raft.transport.ListenException;
import io.raftkv.raft.transport.PeerSecurity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Connections to other services of a server, on the same port as the transport ({@link GrpcTransportConfig#services}).
 * Once a {@linkplain #newTransport transport of this object} has started, each call says which member makes it. A server that would
 * refuse that member's streams, such as one from another bootstrap, refuses the call with {@code FAILED_PRECONDITION}.
 */
public final class PeerChannels {

    /** gRPC's default. */
    static final int MAX_MESSAGE_BYTES = 4 << 20;

    private static final int CONNECT_TIMEOUT_MILLIS = 1_000;

    /** The first byte of a TLS connection (RFC 8446, 5.1). */
    private static final byte TLS_HANDSHAKE = 22;

    private final @Nullable TlsContexts tls;
    private final PeerConnectionLimit limit;
    private final boolean checksAddresses;
    private final CallerHello hello = new CallerHello();

    /**
     * Prepares connections. With TLS, later connections to the same server are cheaper than the first one.
     *
     * @param security the same as the servers'
     * @throws IllegalArgumentException if a file of {@code security} cannot be used, with the field and the file
     */
    public PeerChannels(PeerSecurity security) {
        this(security, PeerTlsPolicy.DEFAULT, PeerConnectionLimit.BY_DESCRIPTORS);
    }

    /** The same with further settings. The ports that this object opens keep {@code maxIncoming} connections together. */
    public PeerChannels(PeerSecurity security, PeerTlsPolicy policy, int maxIncoming) {
        DependencyVersions.check();
        if (policy.allowsPlaintext() && Http2.chosen() != Http2.LEAN) {
            throw new IllegalArgumentException("a port cannot accept both TLS and plain text with -D" + Http2.PROPERTY
                    + "=grpc-netty; remove that option");
        }
        this.tls = TlsContexts.of(security, policy);
        this.limit = PeerConnectionLimit.of(maxIncoming);
        this.checksAddresses = policy.checksAddresses();
    }

    /** A transport with the settings of this object in place of {@link GrpcTransportConfig#security}. */
    public GrpcTransport newTransport(GrpcTransportConfig config, MeterRegistry registry) {
        return newTransport(config, registry, Long.toHexString(config.self()));
    }

    /** The same for a server that has a name, which its threads show in place of its id. */
    public GrpcTransport newTransport(GrpcTransportConfig config, MeterRegistry registry, String name) {
        return new GrpcTransport(config, registry, HostLookup.SYSTEM, this, name);
    }

    public void speakFor(TransportContext member) {
        hello.speakFor(member);
    }

    public @Nullable TlsContexts tls() {
        return tls;
    }

    /**
     * A connection for single questions, which by default loads nothing of grpc-netty's client.
     * It connects with the first one.
     *
     * @param address where the server listens for peers; a host name is looked up for each connection
     */
    public PeerConnection connect(InetSocketAddress address) {
        return new PeerConnection(address, tls, HostLookup.SYSTEM, hello::headers);
    }

    /**
     * The same for questions that any server answers, whichever cluster it belongs to. The caller must check from the answer
     * whether it may believe that server.
     */
    public PeerConnection connectAnonymously(InetSocketAddress address) {
        return new PeerConnection(address, tls, HostLookup.SYSTEM, Metadata::new);
    }

    /**
     * A channel to a server. It connects with the first call, and the caller must shut it down.
     *
     * @param address where the server listens for peers; a host name is looked up for each connection
     */
    public ManagedChannel open(InetSocketAddress address) {
        return channel(address, NettyChannelBuilder::build);
    }

    /**
     * Like {@link #open(InetSocketAddress)}, for many calls that may stay open. Pings detect a dead server within about
     * 15 s. Listeners run on the connection's thread, so they must not block. gRPC repeats only calls that no server has
     * processed, such as one that has crossed the GOAWAY of a server that stops.
     *
     * @param windowBytes how much each call may receive before it is read
     */
    public ManagedChannel openLasting(InetSocketAddress address, int windowBytes) {
        return channel(
                address,
                builder -> builder.keepAliveTime(TransportContext.PING_INTERVAL.toNanos(), TimeUnit.NANOSECONDS)
                        .keepAliveTimeout(TransportContext.PING_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
                        .keepAliveWithoutCalls(true)
                        .flowControlWindow(windowBytes)
                        .directExecutor()
                        .build());
    }

    private ManagedChannel channel(InetSocketAddress address, Function<NettyChannelBuilder, ManagedChannel> build) {
        var contexts = tls;
        if (contexts == null) {
            return build.apply(to(address, null));
        }
        var secured = build.apply(to(address, contexts.client()));
        // The transport's links find out what the peer speaks.
        return contexts.allowsPlaintext()
                ? new SwitchingChannel(
                        build.apply(to(address, null)),
                        secured,
                        () -> contexts.clientFor(Addresses.print(address)) != null)
                : secured;
    }

    @SuppressWarnings("deprecation") // the replacement would register the resolver for the whole program
    private NettyChannelBuilder to(InetSocketAddress address, @Nullable SslContext client) {
        var resolver = HostResolver.of(
                Addresses.print(address),
                channel -> HostLookup.SYSTEM.find(address),
                cause -> Status.UNAVAILABLE
                        .withDescription(Addresses.reason(cause))
                        .withCause(cause));
        return Http2.secured(
                NettyChannelBuilder.forTarget(HostResolver.TARGET)
                        .nameResolverFactory(resolver)
                        .intercept(hello),
                client);
    }

    /**
     * A single channel, as from {@link #open(InetSocketAddress)}.
     *
     * @param security the same as the server's
     * @throws IllegalArgumentException if a file of {@code security} cannot be used, with the field and the file
     */
    public static ManagedChannel open(InetSocketAddress address, PeerSecurity security) {
        return new PeerChannels(security).open(address);
    }

    /**
     * Offers a service on a peer port before there is a transport. Streams of peers are refused as if this server were
     * down. The caller must shut the result down before it starts the transport.
     *
     * @param service is called by the thread of its connection, so it must not block
     * @throws ListenException if this server cannot listen on the address
     */
    public Server listen(InetSocketAddress address, BindableService service) {
        var threads = EventLoops.forPeers("raft-peer-port");
        try {
            var server = listen(address, service, threads);
            threads.closeAfter(server);
            return server;
        } catch (RuntimeException refused) {
            threads.close();
            throw refused;
        }
    }

    /** The same, on threads that the caller must close. The port is free as soon as they are closed. */
    public Server listen(InetSocketAddress address, BindableService service, EventLoops threads) {
        return listen(
                address,
                List.of(service.bindService(), PeerSurvey.serviceWithoutNode(PeerState.EMPTY, caller -> {})),
                threads);
    }

    Server listen(InetSocketAddress address, List<ServerServiceDefinition> services, EventLoops threads) {
        var http2 = Http2.chosen();
        var settings = TransportContext.connectionSettings(MAX_MESSAGE_BYTES);
        var server = newServer(http2, address, threads, settings, services, (remote, reason) -> {});
        try {
            return server.start();
        } catch (IOException e) {
            throw new ListenException(address, e);
        }
    }

    /**
     * Whether anything accepts a connection at an address of this host within a second. When a whole cluster starts, no server
     * listens yet, and a plain socket detects that without a thread and the classes for gRPC.
     */
    public static boolean listens(InetSocketAddress server) {
        try {
            return Arrays.stream(InetAddress.getAllByName(server.getHostString()))
                    .anyMatch(address -> accepts(new InetSocketAddress(address, server.getPort())));
        } catch (UnknownHostException nobody) {
            return false;
        }
    }

    private static boolean accepts(InetSocketAddress address) {
        try (var socket = new Socket()) {
            socket.connect(address, CONNECT_TIMEOUT_MILLIS);
            return true;
        } catch (IOException nobody) {
            return false;
        }
    }

    /**
     * A server for a peer port that has not started yet.
     *
     * @param onTlsFailure see {@link TlsFailureReporter}
     */
    public Server newServer(
            Http2 http2,
            InetSocketAddress address,
            EventLoops threads,
            ConnectionSettings settings,
            List<ServerServiceDefinition> services,
            BiConsumer<SocketAddress, String> onTlsFailure) {
        return http2.newServer(
                new ServerBootstrap()
                        .group(threads.workers())
                        .channelFactory((ChannelFactory<ServerChannel>) () -> threads.newServerChannel(limit))
                        .localAddress(address),
                settings,
                services,
                null,
                new InboundBytes(new CallReset(StreamEnd.factory())),
                (channel, handler) -> accept(channel, handler, new TlsFailureReporter(onTlsFailure)),
                builder -> {
                    if (tls != null) {
                        builder.sslContext(tls.server())
                                .channelFactory(
                                        () -> threads.newServerChannel(limit, new TlsFailureReporter(onTlsFailure)));
                    }
                });
    }

    private void accept(Channel channel, ChannelHandler http2, TlsFailureReporter failures) {
        if (tls == null || !tls.allowsPlaintext()) {
            addHandlers(channel, tls, http2, failures);
            return;
        }
        channel.pipeline().addLast(new ByteToMessageDecoder() {
            @Override
            protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
                addHandlers(channel, in.getByte(in.readerIndex()) == TLS_HANDSHAKE ? tls : null, http2, failures);
                context.pipeline().remove(this);
            }

            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable reset) {
                var _ = context.close();
            }
        });
    }

    private static void addHandlers(
            Channel channel, @Nullable TlsContexts tls, ChannelHandler http2, TlsFailureReporter failures) {
        if (tls != null) {
            channel.pipeline().addLast(tls.server().newHandler(channel.alloc()));
            failures.watch(channel);
        }
        channel.pipeline().addLast(http2);
    }

    /**
     * Reports accepted connections whose TLS handshake failed, because they are closed silently. For grpc-netty it is a
     * handler of the listening socket, which passes on accepted connections.
     */
    private final class TlsFailureReporter extends ChannelInboundHandlerAdapter {

        private final BiConsumer<SocketAddress, String> onFailure;

        /** @param onFailure called by an event loop with the address of the other side and the reason */
        TlsFailureReporter(BiConsumer<SocketAddress, String> onFailure) {
            this.onFailure = onFailure;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object accepted) {
            if (accepted instanceof Channel channel) {
                channel.pipeline().addLast(new Connection());
            }
            ctx.fireChannelRead(accepted);
        }

        /** Watches a connection that has its TLS handler, and adds the check of the caller's address. */
        void watch(Channel channel) {
            var handler = channel.pipeline().get(SslHandler.class);
            if (handler != null) {
                var remote = channel.remoteAddress();
                handler.handshakeFuture().addListener(handshake -> {
                    if (!handshake.isSuccess() && !HandshakeFailure.isAbandoned(handshake.cause())) {
                        onFailure.accept(remote, Addresses.reason(handshake.cause()));
                    }
                });
                if (checksAddresses) {
                    var check = new CallerAddressCheck(handler, reason -> onFailure.accept(remote, reason));
                    channel.pipeline()
                            .addAfter(channel.pipeline().context(handler).name(), null, check);
                }
            }
        }

        private final class Connection extends ChannelInboundHandlerAdapter {

            @Override
            public void channelActive(ChannelHandlerContext ctx) {
                // grpc-netty adds its TLS handler on this event.
                ctx.fireChannelActive();
                watch(ctx.channel());
                ctx.pipeline().remove(this);
            }
        }
    }
}
