package io.raftkv.client.ctl.command;

/**
 * A task that runs when the process is ended with a signal, such as releasing a lock, so that the next client need
 * not wait for the lease.
 */
public final class AtExit {
    private final Thread hook;

    public AtExit(Runnable task) {
        hook = new Thread(task, "exit");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /**
     * The task is no longer needed.
     *
     * @return false if the process is ending, and the task has been done
     */
    public boolean cancel() throws InterruptedException {
        try {
            return Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException exiting) {
            hook.join();
            return false;
        }
    }
}
