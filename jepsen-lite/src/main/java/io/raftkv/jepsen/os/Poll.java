package io.raftkv.jepsen.os;

import io.raftkv.common.ProgressDeadline;
import io.raftkv.jepsen.process.HarnessException;
import io.raftkv.jepsen.process.internal.ProcessTrial;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Waits in real time. */
public final class Poll {

    /** How long servers may take to start, or to recover. */
    public static final Duration LIMIT = ProcessTrial.TIME_LIMIT;

    private static final Duration INTERVAL = Duration.ofMillis(100);
    private static final Duration BETWEEN_REPORTS = Duration.ofSeconds(15);

    private Poll() {}

    /** Whether a condition holds within {@link #LIMIT}. */
    public static boolean until(BooleanSupplier condition) {
        return until(LIMIT, condition);
    }

    /** Whether a condition holds within a limit. */
    public static boolean until(Duration limit, BooleanSupplier condition) {
        return untilPasses(limit, () -> condition.getAsBoolean() ? "" : "not yet", line -> {})
                .isEmpty();
    }

    /**
     * Polls until a check passes, and periodically reports why it still fails.
     *
     * @param check returns why it fails, or an empty text
     * @return the last result of the check
     */
    public static String untilPasses(Duration limit, Supplier<String> check, Consumer<String> progress) {
        return untilPasses(limit, () -> false, check, progress);
    }

    /** The same, but the limit is that of a {@link ProgressDeadline}. */
    public static String untilPasses(
            Duration limit, BooleanSupplier isBusy, Supplier<String> check, Consumer<String> progress) {
        var deadline = new ProgressDeadline(limit, isBusy);
        long reported = System.nanoTime();
        while (true) {
            String reason = check.get();
            long now = System.nanoTime();
            if (reason.isEmpty() || deadline.hasPassed()) {
                return reason;
            }
            if (now - reported > BETWEEN_REPORTS.toNanos()) {
                reported = now;
                boolean isLate = deadline.waited().compareTo(limit) > 0;
                progress.accept("still waiting, because " + reason
                        + (isLate ? "; the limit is extended, because the servers are making progress" : ""));
            }
            pause(INTERVAL);
        }
    }

    /**
     * Waits for this time at most.
     *
     * @throws HarnessException if the thread is interrupted
     */
    public static void pause(Duration time) {
        LockSupport.parkNanos(time.toNanos());
        if (Thread.currentThread().isInterrupted()) {
            throw new HarnessException("interrupted");
        }
    }
}
