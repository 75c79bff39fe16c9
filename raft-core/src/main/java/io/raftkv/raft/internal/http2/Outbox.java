package io.raftkv.raft.internal.http2;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.FastThreadLocal;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The streams of one event loop for which other threads have left work. A batch of responses wakes the loop once, and
 * costs one system call for each connection.
 */
final class Outbox implements Runnable {

    private static final FastThreadLocal<Outbox> OF_THREAD = new FastThreadLocal<>();

    private final EventExecutor loop;
    private final Queue<Stream> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isDue = new AtomicBoolean();
    private final Queue<GrpcConnection> touched = new ArrayDeque<>();

    private Outbox(EventExecutor loop) {
        this.loop = loop;
    }

    /** The outbox of the event loop that makes this call. */
    @SuppressWarnings("ReferenceEquality") // loops of tests share a thread
    static Outbox of(EventExecutor loop) {
        var outbox = OF_THREAD.get();
        if (outbox == null || outbox.loop != loop) {
            outbox = new Outbox(loop);
            OF_THREAD.set(outbox);
        }
        return outbox;
    }

    /** Lets the loop {@linkplain Stream#attend attend} to a stream. Any thread may call it. */
    void add(Stream stream) {
        waiting.add(stream);
        if (!isDue.get() && !isDue.getAndSet(true)) {
            try {
                loop.execute(this);
            } catch (RejectedExecutionException stopped) {
                waiting.clear(); // the loop has closed its connections
            }
        }
    }

    @Override
    public void run() {
        isDue.set(false);
        for (var stream = waiting.poll(); stream != null; stream = waiting.poll()) {
            stream.attend();
            touched.add(stream.connection());
        }
        for (var connection = touched.poll(); connection != null; connection = touched.poll()) {
            connection.flush();
        }
    }
}
