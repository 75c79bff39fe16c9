package io.raftkv.common;

/**
 * Shields work from an interrupt that was meant for other code. An interrupted thread waits for nothing, and the JDK closes each
 * file that it uses. Programs often close things on such a thread, and their code may leave its flag on a thread of this library.
 */
public final class Uninterrupted {
    /** Work with a result. */
    @FunctionalInterface
    public interface Work<T, E extends Exception> {
        T call() throws E;
    }

    /** Work without a result. */
    @FunctionalInterface
    public interface Action<E extends Exception> {
        void run() throws E;
    }

    private Uninterrupted() {}

    /** Runs the work without this thread's pending interrupt, and restores it afterwards. A new interrupt still has effect. */
    public static <E extends Exception> void run(Action<E> work) throws E {
        var _ = call(() -> {
            work.run();
            return true;
        });
    }

    /** Like {@link #run}. */
    public static <T, E extends Exception> T call(Work<T, E> work) throws E {
        boolean wasInterrupted = Thread.interrupted();
        try {
            return work.call();
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
