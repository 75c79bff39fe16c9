package io.raftkv.common;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Prints a line every ten seconds until it is closed, so short work prints nothing. */
public final class ProgressLines implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    private final CountDownLatch closed = new CountDownLatch(1);

    /** Both arguments are called by another thread. */
    public ProgressLines(Consumer<String> print, Supplier<String> state) {
        Thread.ofPlatform().name("progress").daemon().start(() -> {
            try {
                for (long lines = 1; !closed.await(INTERVAL.toMillis(), TimeUnit.MILLISECONDS); lines++) {
                    print.accept(state.get() + " (" + lines * INTERVAL.toSeconds() + " s)");
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
