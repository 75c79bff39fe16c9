package io.raftkv.common;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The end of a wait for the servers of a test. Time in which they are busy does not count, so a slow machine gets longer than a
 * server that hangs. A server may also spin, so the wait ends after ten times its limit in any case. For one thread.
 */
public final class ProgressDeadline {

    private static final long USUAL_SECONDS = 60;
    private static final String PROPERTY = "raftkv.jepsen.patience";

    /** How long servers may take to start, or to recover. The system property {@code raftkv.jepsen.patience} sets it, in seconds. */
    public static final Duration LIMIT = Duration.ofSeconds(Long.getLong(PROPERTY, USUAL_SECONDS));

    /** Ends the message of a wait that has failed. */
    public static final String ADVICE = "; on a slow machine, add -D" + PROPERTY + "=" + 5 * LIMIT.toSeconds()
            + " to RAFTKV_JAVA_OPTS or to the mvn command";

    private static final int MAX_STRETCH = 10;
    private static final long BETWEEN_SAMPLES_NANOS = 500_000_000;

    private final long limit;
    private final BooleanSupplier isBusy;
    private final LongSupplier clock;
    private final long begun;
    private long sampled;
    private long idle;
    private boolean wasBusy;

    /** Begins to wait. {@code isBusy} is asked up to twice a second. */
    public ProgressDeadline(Duration limit, BooleanSupplier isBusy) {
        this(limit, isBusy, System::nanoTime);
    }

    /** The same with a clock of nanoseconds, which may be virtual. */
    public ProgressDeadline(Duration limit, BooleanSupplier isBusy, LongSupplier clock) {
        this.limit = limit.toNanos();
        this.isBusy = isBusy;
        this.clock = clock;
        begun = clock.getAsLong();
        sampled = begun;
    }

    /** Must be called regularly. */
    public boolean hasPassed() {
        long now = clock.getAsLong();
        if (now - sampled >= BETWEEN_SAMPLES_NANOS) {
            wasBusy = isBusy.getAsBoolean();
            idle += wasBusy ? 0 : now - sampled;
            sampled = now;
        }
        return idle + (wasBusy ? 0 : now - sampled) > limit || (now - begun) / MAX_STRETCH > limit;
    }

    /** The part of a wait that counts toward its limit, for callers that measure themselves how long the servers were busy. */
    public static Duration counted(Duration waited, Duration busy) {
        return Collections.max(List.of(waited.minus(busy), waited.dividedBy(MAX_STRETCH)));
    }

    /** The time since the wait began. */
    public Duration waited() {
        return Duration.ofNanos(clock.getAsLong() - begun);
    }

    /** A shorter timeout, which grows with the {@link #LIMIT} if that has been raised. */
    public static Duration scale(Duration usual) {
        return usual.multipliedBy(Math.max(USUAL_SECONDS, LIMIT.toSeconds())).dividedBy(USUAL_SECONDS);
    }

    /** Whether a thread of a process runs, or waits for a core or a disk. Always false except on Linux. */
    public static boolean isBusy(ProcessHandle process) {
        try (var threads = Files.newDirectoryStream(Path.of("/proc/" + process.pid() + "/task"))) {
            for (Path thread : threads) {
                String status = Files.readString(thread.resolve("stat"), ISO_8859_1);
                // The state follows the name, which is in parentheses and may contain any character.
                int state = status.lastIndexOf(')') + 2;
                if (status.startsWith("R", state) || status.startsWith("D", state)) {
                    return true;
                }
            }
            return false;
        } catch (IOException | DirectoryIteratorException endedOrNotLinux) {
            return false;
        }
    }
}
