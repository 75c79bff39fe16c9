package io.raftkv.raft.internal.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.raftkv.common.FileDescriptors;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the connections to a server's peer ports, because the server stops if its log cannot open a file. Refusing new ones
 * would let idle connections lock out a member that restarts, so the oldest of those that have sent least is closed instead.
 * A handler of the listening sockets. Thread-safe.
 */
@ChannelHandler.Sharable
final class PeerConnectionLimit extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(PeerConnectionLimit.class);

    /** Closing takes a moment. A burst that is this far ahead of it is refused. */
    private static final int MAX_CLOSING = 32;

    /** Stands for a quarter of the process's file descriptors, for all its servers together. The rest is for the application. */
    static final int BY_DESCRIPTORS = 0;

    private static final int MIN_BY_DESCRIPTORS = 32;
    private static final PeerConnectionLimit OF_PROCESS = new PeerConnectionLimit(BY_DESCRIPTORS);

    private final int configured;
    private final LogLimiter limiter = new LogLimiter(System::nanoTime);

    /** The oldest first, without those that are being closed. */
    private final Set<Connection> kept = new LinkedHashSet<>();

    private int open;

    private PeerConnectionLimit(int max) {
        this.configured = max;
    }

    static PeerConnectionLimit of(int max) {
        return max == BY_DESCRIPTORS ? OF_PROCESS : new PeerConnectionLimit(max);
    }

    private synchronized int max() {
        if (configured != BY_DESCRIPTORS) {
            return configured;
        }
        // Asking the JVM loads many classes, which a server with few connections never needs.
        return open < MIN_BY_DESCRIPTORS
                ? MIN_BY_DESCRIPTORS
                : Math.clamp(FileDescriptors.limit() / 4, MIN_BY_DESCRIPTORS, Integer.MAX_VALUE);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        if (accepted instanceof Channel channel && !admit(channel)) {
            channel.unsafe().closeForcibly(); // it has no thread yet
        } else {
            context.fireChannelRead(accepted);
        }
    }

    private synchronized boolean admit(Channel channel) {
        if (open - MAX_CLOSING >= max()) {
            return false;
        }
        open++;
        channel.pipeline().addFirst(new Connection(channel));
        return true;
    }

    /** Returns the connection that must make room for this one, if any. The newest quarter may still be in its handshakes. */
    private synchronized Optional<Connection> keep(Connection added) {
        int max = max();
        Optional<Connection> surplus = kept.size() < max
                ? Optional.empty()
                : kept.stream().limit(max - max / 4).min(Comparator.comparingLong(each -> each.receivedBytes.get()));
        surplus.ifPresent(kept::remove);
        kept.add(added);
        return surplus;
    }

    private synchronized void forget(Connection closed) {
        open--;
        kept.remove(closed);
    }

    private final class Connection extends ChannelInboundHandlerAdapter {
        private final Channel channel;
        private final AtomicLong receivedBytes = new AtomicLong();

        Connection(Channel channel) {
            this.channel = channel;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            keep(this).ifPresent(Connection::evict);
            channel.closeFuture().addListener(closed -> forget(this));
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof ByteBuf bytes) {
                receivedBytes.addAndGet(bytes.readableBytes());
            }
            context.fireChannelRead(message);
        }

        private void evict() {
            if (limiter.isNews("limit")) {
                LOG.warn(
                        "too many connections to the peer port, closing those that have sent least; stop the program that opens"
                                + " them, or raise the limit on open files (ulimit -n) remote={} max={}",
                        Addresses.print(channel.remoteAddress()),
                        max());
            }
            var own = channel.pipeline().context(this);
            if (own != null) {
                var _ = own.close(); // bypasses TLS and HTTP/2, which would wait for the other side
            }
        }
    }
}
