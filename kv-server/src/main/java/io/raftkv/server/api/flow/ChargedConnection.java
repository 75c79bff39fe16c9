package io.raftkv.server.api.flow;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.util.NetUtil;
import io.raftkv.server.budget.Charge;
import io.raftkv.server.budget.MemoryAccount;
import io.raftkv.server.budget.MemoryBudget;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * The first handler of a client's connection. It has the connection's {@link MemoryAccount}, and charges the bytes that wait to
 * be written to the socket. Belongs to the event loop.
 */
public final class ChargedConnection extends ChannelDuplexHandler {

    /**
     * How long a client may make no progress before it counts as stalled. Longer than a pause for garbage collection, and shorter
     * than the usual timeout of other clients that wait for memory.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** How long a client gets to react to data that a delayed event loop has only just sent. */
    private static final Duration ROUND_TRIP = Duration.ofMillis(100);

    private final MemoryAccount account;
    private final Charge socket;
    private long unflushedBytes;
    private long pendingBytes;
    private boolean isFollowing;

    private ChargedConnection(MemoryAccount account) {
        this.account = account;
        this.socket = account.open();
    }

    /** Opens the account of a new connection, and puts its handler before all others, including that of TLS. */
    public static MemoryAccount addTo(Channel channel, MemoryBudget budget) {
        var client = channel.remoteAddress() instanceof InetSocketAddress remote
                ? NetUtil.toSocketAddressString(remote)
                : "";
        var connection = new ChargedConnection(
                budget.open(client, TIMEOUT, () -> disconnect(channel), task -> whenCaughtUp(channel, task)));
        channel.pipeline().addFirst(connection);
        channel.closeFuture().addListener(closed -> connection.socket.close());
        return connection.account;
    }

    /**
     * Runs a task when the event loop has caught up. {@code execute} waits for the writes that are already queued, and
     * {@code schedule} then waits until the loop has polled the socket again.
     */
    private static void whenCaughtUp(Channel channel, Runnable task) {
        var loop = channel.eventLoop();
        try {
            loop.execute(() -> {
                var _ = loop.schedule(task, ROUND_TRIP.toNanos(), TimeUnit.NANOSECONDS);
            });
        } catch (RejectedExecutionException stopped) {
            // The connection is closed.
        }
    }

    /** Closes the socket directly. The other handlers would wait until the client has read their closing messages. */
    private static void disconnect(Channel channel) {
        var first = channel.pipeline().context(ChargedConnection.class);
        if (first != null) {
            var _ = first.close();
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        unflushedBytes += message instanceof ByteBuf bytes ? bytes.readableBytes() : 0;
        var _ = context.write(message, promise);
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        context.flush();
        count(context);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (context.channel().isWritable()) {
            count(context);
        }
        context.fireChannelWritabilityChanged();
    }

    private void count(ChannelHandlerContext context) {
        var buffer = context.channel().unsafe().outboundBuffer();
        long pending = buffer == null ? 0 : buffer.totalPendingWriteBytes();
        account.progress(Math.max(0, unflushedBytes + pendingBytes - pending));
        unflushedBytes = 0;
        if (pending != pendingBytes) {
            socket.force(pending - pendingBytes);
            if (pending < pendingBytes) {
                socket.setSending(false); // the oldest bytes have been sent
            }
            socket.setSending(pending > 0);
            pendingBytes = pending;
        }
        if (pending > 0 && !isFollowing) {
            isFollowing = true; // only the empty write below reports when the remaining bytes have been sent
            context.writeAndFlush(Unpooled.EMPTY_BUFFER)
                    .addListener(left -> context.executor().execute(() -> {
                        isFollowing = false;
                        count(context);
                    }));
        }
    }
}
