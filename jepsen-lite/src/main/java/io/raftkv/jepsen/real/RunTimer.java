package io.raftkv.jepsen.real;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.jepsen.nemesis.internal.RoleSequences;
import io.raftkv.jepsen.os.Poll;
import io.raftkv.jepsen.process.HarnessException;
import java.time.Duration;
import java.util.Collections;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Real time in a run with processes: the thread on which faults happen when they are due, and the waits of the run. */
public final class RunTimer {
    private static final Duration TIME_TO_SPEAK = Duration.ofSeconds(10);
    private static final Duration TOLERATED_DELAY = Duration.ofMillis(500);

    private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("nemesis").daemon().factory());
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final Queue<Long> delays = new ConcurrentLinkedQueue<>();
    private volatile long zero = System.nanoTime();

    /** The time of the history, in nanoseconds. */
    public long now() {
        return System.nanoTime() - zero;
    }

    /** The value of {@link System#nanoTime} at which the time of the history was 0. */
    public long zero() {
        return zero;
    }

    /** Makes the present moment the time 0. Only before the first event. */
    public void reset() {
        zero = System.nanoTime();
    }

    /** The thread of the faults. The run must shut it down. */
    public ScheduledExecutorService executor() {
        return executor;
    }

    /**
     * Passes each step to an action at its time, counted from now. In sequences over roles, the order and the distances matter more
     * than the times, so a step that is late also delays the next one: at least half of their distance remains.
     */
    void start(Schedule schedule, Consumer<Step> action) {
        long begun = System.nanoTime();
        boolean keepsDistances =
                schedule.steps().stream().anyMatch(step -> step.nemesis().equals(RoleSequences.NAME));
        var lastEnd = new AtomicLong(begun);
        Duration previous = Duration.ZERO;
        for (Step step : schedule.steps()) {
            long leastNanos = keepsDistances ? step.at().minus(previous).toNanos() / 2 : 0;
            previous = step.at();
            Runnable task = () -> {
                long earliest = lastEnd.get() + leastNanos;
                while (earliest - System.nanoTime() > 0) {
                    Poll.pause(Duration.ofNanos(earliest - System.nanoTime()));
                }
                long delay = System.nanoTime() - begun - step.at().toNanos();
                if (delay > TOLERATED_DELAY.toNanos()) {
                    delays.add(delay);
                }
                action.accept(step);
                lastEnd.set(System.nanoTime());
            };
            var _ = executor.schedule(task, step.at().toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    /** After a semicolon, how many steps ran late; empty if none did. */
    String lateness() {
        return delays.isEmpty()
                ? ""
                : String.format(
                        Locale.ROOT,
                        "; %d of the steps ran late, by up to %.1f s, behind slow ones or on a busy machine",
                        delays.size(),
                        Collections.max(delays) / 1e9);
    }

    public void failed(String what) {
        failures.add(what);
    }

    void failedLater(RuntimeException broken) {
        failed("a fault failed after its injection: " + broken.getMessage());
    }

    /** Unknown if any fault has failed. */
    Verdict verdict(String ifNoneFailed) {
        return failures.isEmpty() ? new Verdict.Valid(ifNoneFailed) : new Verdict.Unknown(String.join("\n", failures));
    }

    /** Heals on the thread of the faults, and waits for that. */
    void await(Runnable what) {
        try {
            executor.submit(what).get();
        } catch (ExecutionException failed) {
            throw new HarnessException("cannot heal everything: " + failed.getCause(), failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new HarnessException("interrupted", interrupted);
        }
    }

    /** Waits, and reports the number of operations now and then. */
    static void letPass(Duration time, Runnable eachSecond, LongSupplier operations, Consumer<String> progress) {
        long end = System.nanoTime() + time.toNanos();
        long speak = System.nanoTime();
        for (long now = speak; now < end; now = System.nanoTime()) {
            if (now >= speak) {
                progress.accept("%d s of %d s, %d operations"
                        .formatted(
                                time.toSeconds() - TimeUnit.NANOSECONDS.toSeconds(end - now),
                                time.toSeconds(),
                                operations.getAsLong()));
                speak += TIME_TO_SPEAK.toNanos();
            }
            eachSecond.run();
            Poll.pause(
                    Duration.ofNanos(Math.min(Math.min(end, speak) - System.nanoTime(), TimeUnit.SECONDS.toNanos(1))));
        }
    }
}
