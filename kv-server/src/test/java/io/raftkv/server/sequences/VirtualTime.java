package io.raftkv.server.sequences;

import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** The Java side of {@code virtual-time.c}. */
final class VirtualTime {
    private VirtualTime() {}

    /** Ends early if the thread is interrupted. */
    static void sleep(Duration time) {
        try {
            Thread.sleep(time);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns whether the condition has become true in time. */
    static boolean await(Duration limit, BooleanSupplier condition) {
        long begin = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - begin > limit.toNanos()) {
                return false;
            }
            sleep(Duration.ofMillis(100));
        }
        return true;
    }

    /**
     * Runs a step as if its process were killed after it has changed so many names in a directory.
     *
     * @return whether it got that far
     */
    static boolean interruptAfter(int changes, Path directory, Runnable step) {
        new File("/proc/freeze/" + changes + directory).mkdir();
        step.run();
        return new File("/proc/freeze/0/nothing").mkdir();
    }

    static void exit(int status) {
        new File("/proc/exit/" + status).mkdir();
    }
}
