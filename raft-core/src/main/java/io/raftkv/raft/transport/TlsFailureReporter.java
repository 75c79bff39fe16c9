package io.raftkv.raft.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.function.BiConsumer;

/**
 * Reports accepted connections whose TLS handshake failed, because they are closed silently. For grpc-netty it is a
 * handler of the listening socket, which passes on accepted connections.
 */
final class TlsFailureReporter extends ChannelInboundHandlerAdapter {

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

    /** Watches a connection that has its TLS handler. */
    void watch(Channel channel) {
        var handler = channel.pipeline().get(SslHandler.class);
        if (handler != null) {
            var remote = channel.remoteAddress();
            handler.handshakeFuture().addListener(handshake -> {
                // A client that disconnects without sending anything may only be checking whether the port is open.
                if (!handshake.isSuccess() && !(handshake.cause() instanceof ClosedChannelException)) {
                    onFailure.accept(remote, Addresses.reason(handshake.cause()));
                }
            });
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
