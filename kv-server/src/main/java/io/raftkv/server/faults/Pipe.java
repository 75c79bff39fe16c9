package io.raftkv.server.faults;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Copies the data of one connection of a {@link Proxy} to the other, in order and as the {@link Wire} allows. Both
 * connections are on the same event loop, which runs everything here except where a method says otherwise.
 */
final class Pipe extends ChannelInboundHandlerAdapter {

    /** The most data held in the proxy. The system's buffers hold as much again before the sender notices. */
    private static final int MAX_WAITING_BYTES = 256 << 10;

    /** A link that only delays must hold all that is sent meanwhile, or the delay would also limit its bandwidth. */
    private static final int MAX_DELAYED_BYTES = 16 << 20;

    /**
     * One packet in so many breaks a connection. TCP hides the loss of single packets, and a long loss ends the
     * connection.
     */
    private static final int LOSSES_PER_RESET = 20;

    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    /**
     * A piece of data in transit.
     *
     * @param due when it arrives, as {@link System#nanoTime}
     * @param content null for the end of the connection
     */
    private record Packet(long due, @Nullable ByteBuf content) {}

    private final Wire wire;
    private final Channel source;
    private final Channel sink;
    private final Deque<Packet> waiting = new ArrayDeque<>();
    private int waitingBytes;
    private long lastDue = System.nanoTime();
    private @Nullable Future<?> timer;

    Pipe(Wire wire, Channel source, Channel sink) {
        this.wire = wire;
        this.source = source;
        this.sink = sink;
        wire.add(this);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        var content = (ByteBuf) message;
        Wire.Conditions conditions = wire.conditions();
        var random = ThreadLocalRandom.current();
        if (random.nextInt(100 * LOSSES_PER_RESET) < conditions.lossPercent()) {
            content.release();
            reset();
            return;
        }
        waitingBytes += content.readableBytes();
        waiting.add(new Packet(dueOf(content.readableBytes(), conditions), content));
        deliver();
    }

    private long dueOf(int bytes, Wire.Conditions conditions) {
        long transmission = conditions.bytesPerSecond() == Wire.Conditions.UNLIMITED
                ? 0
                : bytes * NANOS_PER_SECOND / conditions.bytesPerSecond();
        long delay = ThreadLocalRandom.current()
                .nextLong(conditions.minDelay().toNanos(), conditions.maxDelay().toNanos() + 1);
        lastDue = Math.max(lastDue + transmission, System.nanoTime() + transmission + delay);
        return lastDue;
    }

    private void deliver() {
        boolean isWritten = false;
        while (!waiting.isEmpty() && !wire.isCut()) {
            long early = waiting.getFirst().due() - System.nanoTime();
            if (early > 0) {
                deliverIn(early);
                break;
            }
            ByteBuf content = waiting.removeFirst().content();
            if (content == null) {
                end();
                return;
            }
            waitingBytes -= content.readableBytes();
            var _ = sink.write(content);
            isWritten = true;
        }
        if (isWritten) {
            sink.flush();
        }
        boolean onlyDelays = !wire.isCut() && wire.conditions().bytesPerSecond() == Wire.Conditions.UNLIMITED;
        source.config()
                .setAutoRead(waitingBytes < (onlyDelays ? MAX_DELAYED_BYTES : MAX_WAITING_BYTES) && sink.isWritable());
    }

    private void deliverIn(long nanos) {
        if (timer == null) {
            timer = source.eventLoop()
                    .schedule(
                            () -> {
                                timer = null;
                                deliver();
                            },
                            nanos,
                            TimeUnit.NANOSECONDS);
        }
    }

    /** Must be called when the wire may let more through than before. Any thread may call it. */
    void wake() {
        source.eventLoop().execute(this::deliver);
    }

    /** Makes all waiting data due now. Any thread may call it. */
    void expedite() {
        source.eventLoop().execute(() -> {
            lastDue = System.nanoTime();
            for (int left = waiting.size(); left > 0; left--) {
                waiting.add(new Packet(lastDue, waiting.removeFirst().content()));
            }
            if (timer != null) {
                timer.cancel(false);
                timer = null;
            }
            deliver();
        });
    }

    /** Resets both connections. Any thread may call it. */
    void reset() {
        source.eventLoop().execute(() -> {
            reset(source);
            reset(sink);
            drop();
        });
    }

    static void reset(Channel channel) {
        if (!channel.isOpen()) {
            return;
        }
        channel.config().setOption(ChannelOption.SO_LINGER, 0);
        var _ = channel.close();
    }

    /** The other connection accepts data again. */
    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        var opposite = sink.pipeline().get(Pipe.class);
        if (opposite != null) {
            opposite.deliver();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        waiting.add(new Packet(lastDue, null));
        deliver();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        reset();
    }

    /** Closes the connection after everything written before. */
    private void end() {
        drop();
        var _ = sink.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }

    private void drop() {
        wire.remove(this);
        waiting.forEach(packet -> ReferenceCountUtil.release(packet.content()));
        waiting.clear();
    }
}
