package io.raftkv.server.lifecycle;

import io.raftkv.common.Uninterrupted;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.node.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parts of a server that have been opened so far. They are closed in reverse order, even if the server did not
 * start completely.
 */
public final class Lifecycle implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Lifecycle.class);

    private final Deque<AutoCloseable> parts = new ArrayDeque<>();

    /** Adds a part, which {@link #close} will close. */
    public synchronized <T extends AutoCloseable> T add(T part) {
        parts.push(part);
        return part;
    }

    /** Runs a loop until {@link #close}. */
    public void run(Scheduler scheduler, String name, LoopBody body) {
        add(scheduler.newLoop(name, body)).start();
    }

    /**
     * Repeats a check on its own thread, until the check returns false or the parts are closed. Unlike the body of a
     * loop, it may wait for other servers, because closing does not wait for it.
     */
    public void repeatBlocking(String name, Duration firstPause, Duration pause, BooleanSupplier check) {
        var thread = Thread.ofPlatform().daemon().name(name).start(() -> {
            try {
                Thread.sleep(firstPause);
                while (mustRepeat(name, check)) {
                    Thread.sleep(pause);
                }
            } catch (InterruptedException closed) {
                Thread.currentThread().interrupt();
            }
        });
        add(thread::interrupt);
    }

    private static boolean mustRepeat(String name, BooleanSupplier check) {
        try {
            return check.getAsBoolean();
        } catch (RuntimeException e) {
            LOG.warn("a regular check failed, will try again check={}", name, e);
            return true;
        }
    }

    /** Closes every part, even if closing another one fails or the thread is interrupted. The second call has no effect. */
    @Override
    public synchronized void close() {
        Uninterrupted.run(this::closeParts);
    }

    private void closeParts() {
        while (!parts.isEmpty()) {
            var part = parts.pop();
            try {
                part.close();
            } catch (Exception e) {
                LOG.warn(
                        "could not close a part of the server part={}",
                        part.getClass().getSimpleName(),
                        e);
            }
        }
    }
}
