package io.raftkv.common;

/**
 * Programs often close things because their thread was interrupted. Such a thread waits for nothing, and the JDK closes each
 * file that it uses.
 */
@Internal
public final class Uninterrupted {
    private Uninterrupted() {}

    /** Runs the work without this thread's pending interrupt, and restores it afterwards. A new interrupt still has effect. */
    public static void run(Runnable work) {
        boolean wasInterrupted = Thread.interrupted();
        try {
            work.run();
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
