package io.raftkv.raft.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkv.raft.internal.node.loop.LoopPools;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PooledLoopTest {
    private static final int MORE_THAN_THREADS = 2 * Runtime.getRuntime().availableProcessors() + 2;

    private final LoopPools pools = new LoopPools("test/");

    private Loop started(String name, LoopBody body) {
        var loop = pools.newLoop(name, body, System::nanoTime);
        loop.start();
        return loop;
    }

    @Test
    void noWorkIsMissedAndTurnsNeverOverlap() {
        var given = new AtomicInteger();
        var seen = new AtomicInteger();
        var running = new AtomicInteger();
        var overlapped = new AtomicBoolean();
        try (var loop = started("loop", now -> {
            overlapped.compareAndSet(false, running.incrementAndGet() > 1);
            seen.set(given.get());
            running.decrementAndGet();
            return LoopBody.WHEN_WOKEN;
        })) {
            IntStream.range(0, 50_000).parallel().forEach(i -> {
                given.incrementAndGet();
                (i % 2 == 0 ? (Runnable) loop::wake : (Runnable) loop::takeTurn).run();
            });

            await().until(() -> seen.get() == 50_000);
        }
        assertThat(overlapped).isFalse();
    }

    @Test
    void earlierDeadlineReplacesALaterOne() {
        var turns = new AtomicInteger();
        try (var loop = started(
                "loop",
                now -> now
                        + (turns.incrementAndGet() == 2
                                ? 1_000
                                : Duration.ofDays(1).toNanos()))) {
            await().until(() -> turns.get() == 1);

            loop.wake();

            await().until(() -> turns.get() == 3);
        }
    }

    @Test
    void loopsThatAreAlwaysBusyLeaveTurnsToOthers() {
        var loops = new ArrayList<Loop>();
        for (int i = 0; i < MORE_THAN_THREADS; i++) {
            loops.add(started("loop", now -> now));
        }
        var ran = new CompletableFuture<Long>();

        loops.add(started("loop", now -> ran.complete(now) ? LoopBody.WHEN_WOKEN : now));

        await().until(ran::isDone);
        loops.forEach(Loop::close);
    }

    @Test
    void loopsThatBlockDoNotDelayThoseWithAnotherName() {
        var release = new CompletableFuture<Long>();
        var loops = new ArrayList<Loop>();
        for (int i = 0; i < MORE_THAN_THREADS; i++) {
            loops.add(started("disk", now -> release.join()));
        }

        loops.add(started("consensus", now -> release.complete(LoopBody.WHEN_WOKEN) ? LoopBody.WHEN_WOKEN : now));

        await().until(release::isDone);
        loops.forEach(Loop::close);
    }
}
