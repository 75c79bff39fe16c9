package io.raftkv.server.api.port;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.util.concurrent.TimeUnit;

/**
 * Makes grpc-netty send the answer to a ping together with the next response on the same connection. Clients in Go send a ping after almost
 * every response, to measure the connection. A packet for each answer would cost processor time on both sides.
 */
final class PingAnswers extends ChannelOutboundHandlerAdapter {

    /** Clients that check whether a server is alive wait for seconds. */
    static final long LONGEST_WAIT_MILLIS = 200;

    /** The header of a frame (RFC 9113, 4.1) has the type after three bytes for the length, then the flags. */
    private static final int TYPE = 3;

    private static final int FLAGS = 4;
    private static final int ACK = 1;

    private boolean isAnswerWaiting;
    private boolean isMoreWaiting;
    private boolean isFlushDue;

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof ByteBuf frame && isPingAnswer(frame)) {
            isAnswerWaiting = true;
        } else {
            isMoreWaiting = true;
        }
        var _ = context.write(message, promise);
    }

    private static boolean isPingAnswer(ByteBuf frame) {
        int start = frame.readerIndex();
        return frame.readableBytes() > FLAGS
                && frame.getByte(start + TYPE) == Http2FrameTypes.PING
                && frame.getByte(start + FLAGS) == ACK;
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        if (isMoreWaiting || !isAnswerWaiting) {
            flushAll(context);
        } else if (!isFlushDue) {
            isFlushDue = true;
            var _ = context.executor()
                    .schedule(
                            () -> {
                                isFlushDue = false;
                                if (isAnswerWaiting) {
                                    flushAll(context);
                                }
                            },
                            LONGEST_WAIT_MILLIS,
                            TimeUnit.MILLISECONDS);
        }
    }

    private void flushAll(ChannelHandlerContext context) {
        isAnswerWaiting = false;
        isMoreWaiting = false;
        context.flush();
    }
}
