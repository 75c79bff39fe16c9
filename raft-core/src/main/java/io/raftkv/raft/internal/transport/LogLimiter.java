package io.raftkv.raft.internal.transport;

import java.util.LinkedHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides whether a problem should be logged: when it is new, but not each time it repeats. A problem that has not
 * occurred for a minute counts as new. Remembers a bounded number of problems. Thread-safe.
 */
public final class LogLimiter {

    private static final long FORGET_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_REMEMBERED = 256;

    private final LongSupplier nanoTime;
    private final LinkedHashMap<Object, Long> lastHappened = new LinkedHashMap<>(16, 0.75f, true);

    /** @param nanoTime monotonic nanoseconds */
    public LogLimiter(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Whether the problem, which has just occurred, is new. */
    public synchronized boolean isNews(Object trouble) {
        long now = nanoTime.getAsLong();
        var last = lastHappened.put(trouble, now);
        if (lastHappened.size() > MAX_REMEMBERED) {
            lastHappened.remove(lastHappened.firstEntry().getKey());
        }
        return last == null || now - last > FORGET_NANOS;
    }
}
