package io.raftkv.client.ctl.command;

import io.raftkv.client.HeldLock;

/** A command has lost or lacks what it relies on, such as a lock or a history. The message is meant for the user. */
public final class LostException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public LostException(String message) {
        super(message);
    }

    /**
     * Waits until a lock is lost or this process is ended with a signal, which releases the lock.
     *
     * @return the exit code after a signal
     * @throws LostException with this message and the reason if the lock was lost
     */
    public static int awaitLoss(HeldLock lock, String message) throws InterruptedException {
        var atExit = new AtExit(lock::close);
        lock.lost().join();
        if (atExit.cancel()) {
            throw new LostException(message + ", because " + lock.lossReason());
        }
        return 0;
    }
}
