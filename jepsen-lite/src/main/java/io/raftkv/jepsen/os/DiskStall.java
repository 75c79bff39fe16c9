package io.raftkv.jepsen.os;

import static com.google.common.util.concurrent.Uninterruptibles.awaitUninterruptibly;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/** A thread that holds back the writes to a disk for a {@code length} at a time, and lets them through in between. */
record DiskStall(Duration length, CountDownLatch mustEnd, CompletableFuture<Void> ended) {
    /** Enough for an fsync with its several writes. */
    private static final Duration OPEN = Duration.ofMillis(20);

    /** The disk is frozen on return. */
    static DiskStall begin(Duration length, Runnable freeze, Runnable thaw) {
        freeze.run();
        var mustEnd = new CountDownLatch(1);
        Runnable cycle = () -> {
            while (true) {
                var _ = awaitUninterruptibly(mustEnd, length);
                thaw.run();
                if (awaitUninterruptibly(mustEnd, OPEN)) {
                    return;
                }
                freeze.run();
            }
        };
        return new DiskStall(
                length,
                mustEnd,
                CompletableFuture.runAsync(
                        cycle, Thread.ofPlatform().name("disk-stall").daemon()::start));
    }

    /** The disk works on return, unless {@link LoopDisks} has recorded a failure. */
    void end() {
        mustEnd.countDown();
        ended.exceptionally(recorded -> null).join();
    }
}
