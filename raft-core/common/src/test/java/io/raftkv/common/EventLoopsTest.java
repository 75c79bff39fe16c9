package io.raftkv.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class EventLoopsTest {

    @Test
    void threadThatIsBusyWhenItIsStoppedClosesItsSockets() throws InterruptedException {
        var loops = EventLoops.single("busy");
        var thread = loops.next();
        var socket = loops.newServerChannel(new ChannelInboundHandlerAdapter());
        thread.register(socket).sync();
        var isBusy = new CountDownLatch(1);
        thread.execute(() -> {
            isBusy.countDown();
            while (!thread.isShuttingDown()) {
                Thread.onSpinWait();
            }
        });
        isBusy.await();

        loops.close();

        thread.terminationFuture().sync();
        assertThat(socket.isOpen()).isFalse();
        loops.close(); // has no effect
    }
}
