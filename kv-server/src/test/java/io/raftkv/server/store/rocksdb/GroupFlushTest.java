package io.raftkv.server.store.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Flushes that several stores share. */
class GroupFlushTest {
    private final AtomicInteger runs = new AtomicInteger();

    @Test
    void allWritesDuringAFlushShareTheNextOne() {
        var begun = new Semaphore(0);
        var mayEnd = new Semaphore(0);
        var flushes = new GroupFlush(() -> {
            runs.incrementAndGet();
            begun.release();
            mayEnd.acquireUninterruptibly();
        });
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            threads.execute(() -> flushes.await(flushes.afterWrite()));
            begun.acquireUninterruptibly();
            for (int i = 0; i < 100; i++) {
                long number = flushes.afterWrite();
                threads.execute(() -> flushes.await(number));
            }
            mayEnd.release(101);
        }
        assertThat(runs).hasValue(2);
    }

    @Test
    void failedFlushMakesNothingDurable() {
        var flushes = new GroupFlush(() -> {
            if (runs.incrementAndGet() == 1) {
                throw new IllegalStateException("failed");
            }
        });
        long number = flushes.afterWrite();
        assertThatThrownBy(() -> flushes.await(number)).hasMessage("failed");
        assertThat(flushes.isDone(number)).isFalse();
        flushes.await(number);
        assertThat(flushes.isDone(number)).isTrue();
    }
}
