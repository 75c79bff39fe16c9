package io.raftkv.jepsen.real;

import io.raftkv.jepsen.process.HarnessException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Runs clients side by side, and passes the first exception of any of them on to the thread that has started them. */
public final class ClientThreads {

    private final List<Thread> threads = new ArrayList<>();
    private final AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();
    private volatile boolean isStopped;

    /** Runs a task once, on a new thread. */
    public void start(Runnable task) {
        threads.add(Thread.ofPlatform()
                .name("client-" + threads.size())
                .daemon()
                .start(() -> {
                    try {
                        task.run();
                    } catch (RuntimeException broken) {
                        failure.compareAndSet(null, broken);
                    }
                }));
    }

    /** Repeats an operation on a new thread until {@link #stop}, {@code rate} times a second or as often as possible. */
    void repeat(double rate, RandomGenerator random, Runnable operation) {
        start(() -> {
            long next = System.nanoTime();
            while (!isStopped) {
                next += (long) (random.nextDouble() * 2e9 / rate);
                long pause = next - System.nanoTime();
                if (pause > 0) {
                    LockSupport.parkNanos(pause);
                } else {
                    next = System.nanoTime();
                }
                operation.run();
            }
        });
    }

    /** Ends the repetitions after the operations in progress. Any thread may call it. */
    void stop() {
        isStopped = true;
    }

    /** Waits for all threads, and throws the first exception of any. */
    public void join() {
        threads.forEach(ClientThreads::join);
        throwFailure();
    }

    private static void join(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new HarnessException("interrupted", interrupted);
        }
    }

    void throwFailure() {
        RuntimeException first = failure.get();
        if (first != null) {
            throw first;
        }
    }
}
