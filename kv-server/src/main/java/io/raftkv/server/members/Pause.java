package io.raftkv.server.members;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Delays that do not block a thread. */
final class Pause {
    /** Between two attempts of an operation that waits for other members. */
    static final Duration RETRY = Duration.ofMillis(100);

    private Pause() {}

    static CompletableFuture<Void> of(Duration time) {
        return CompletableFuture.runAsync(
                () -> {}, CompletableFuture.delayedExecutor(time.toMillis(), TimeUnit.MILLISECONDS));
    }
}
