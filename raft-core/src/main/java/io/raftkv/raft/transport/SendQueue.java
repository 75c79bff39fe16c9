package io.raftkv.raft.transport;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The messages that wait for one connection to a peer, limited in bytes. Any thread adds; the connection's event loop
 * removes.
 *
 * @param <T> the type of messages
 */
final class SendQueue<T> {

    private record Waiting<T>(T content, long bytes) {}

    private final Queue<Waiting<T>> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicLong waitingBytes = new AtomicLong();
    private final long maxBytes;
    private final ToLongFunction<T> sizeOf;

    SendQueue(long maxBytes, ToLongFunction<T> sizeOf) {
        this.maxBytes = maxBytes;
        this.sizeOf = sizeOf;
    }

    /** Adds a message. Returns false if it would exceed the limit and the queue is not empty. */
    boolean offer(T content) {
        long bytes = sizeOf.applyAsLong(content);
        long before = waitingBytes.getAndAdd(bytes);
        if (before > 0 && before + bytes > maxBytes) {
            waitingBytes.addAndGet(-bytes);
            return false;
        }
        waiting.add(new Waiting<>(content, bytes));
        return true;
    }

    /** Removes and returns the oldest message; null if there is none. */
    @Nullable
    T poll() {
        var first = waiting.poll();
        if (first == null) {
            return null;
        }
        waitingBytes.addAndGet(-first.bytes());
        return first.content();
    }

    /** The size of the waiting messages, as {@code Encoder.sizeOf} counts it. */
    long bytes() {
        return waitingBytes.get();
    }
}
