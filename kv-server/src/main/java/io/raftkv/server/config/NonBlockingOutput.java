package io.raftkv.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/**
 * An output for which no thread waits, even if its reader hangs. A thread of its own writes the lines. Those that do not fit into
 * the buffer are dropped whole, and a line with their number takes their place. Thread-safe.
 */
final class NonBlockingOutput extends OutputStream {
    private final OutputStream target;
    private final int capacity;
    private final LongFunction<String> gap;

    // All fields below are guarded by this object's lock.
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private final Deque<byte[]> waiting = new ArrayDeque<>();
    private long waitingBytes;
    private long dropped;
    private long reported;
    private boolean isWriting;

    private NonBlockingOutput(OutputStream target, int capacity, LongFunction<String> gap) {
        this.target = target;
        this.capacity = capacity;
        this.gap = gap;
    }

    /**
     * Starts the thread, which runs until the process ends.
     *
     * @param capacity of the buffer, in bytes
     * @param gap the line for so many dropped ones, with its line end
     */
    static NonBlockingOutput start(OutputStream target, int capacity, LongFunction<String> gap) {
        var output = new NonBlockingOutput(target, capacity, gap);
        Thread.ofPlatform().name("log-output").daemon().start(output::writeForEver);
        return output;
    }

    @Override
    public void write(int single) {
        write(new byte[] {(byte) single}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) {
        for (int i = offset; i < offset + length; i++) {
            line.write(bytes[i]);
            if (bytes[i] == '\n' || line.size() == capacity) {
                endLine();
            }
        }
    }

    /** Drops the oldest lines, because the last ones say why a server has stopped. */
    private void endLine() {
        waiting.add(line.toByteArray());
        waitingBytes += line.size();
        line.reset();
        while (waitingBytes > capacity) {
            waitingBytes -= waiting.remove().length;
            dropped++;
        }
        notifyAll();
    }

    synchronized long droppedLines() {
        return dropped;
    }

    /** Waits until all complete lines are written, but no longer than {@code limit}. */
    synchronized void drain(Duration limit) throws InterruptedException {
        long end = System.nanoTime() + limit.toNanos();
        while ((isWriting || !waiting.isEmpty()) && end - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
        }
    }

    private void writeForEver() {
        while (true) {
            try {
                target.write(takeLine());
                target.flush();
            } catch (IOException closed) {
                // There is nowhere left to report this.
            } catch (InterruptedException ended) {
                return;
            }
        }
    }

    private synchronized byte[] takeLine() throws InterruptedException {
        isWriting = false;
        notifyAll();
        while (waiting.isEmpty()) {
            wait();
        }
        isWriting = true;
        if (dropped > reported) {
            long missing = dropped - reported;
            reported = dropped;
            return gap.apply(missing).getBytes(UTF_8);
        }
        waitingBytes -= waiting.element().length;
        return waiting.remove();
    }
}
