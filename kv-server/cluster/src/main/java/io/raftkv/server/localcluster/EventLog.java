package io.raftkv.server.localcluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;

/** Keeps the last lines that are written to it, each with the seconds since its creation. Thread-safe. */
final class EventLog extends OutputStream {
    private static final int MAX_LINES = 1_000;

    private final long begun = System.nanoTime();
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private final Deque<String> lines = new ArrayDeque<>();
    private long dropped;

    @Override
    public synchronized void write(int next) {
        if (next != '\n') {
            line.write(next);
            return;
        }
        lines.add(String.format(Locale.ROOT, "%7.2f s  %s", (System.nanoTime() - begun) / 1e9, line.toString(UTF_8)));
        line.reset();
        if (lines.size() > MAX_LINES) {
            lines.removeFirst();
            dropped++;
        }
    }

    synchronized String text() {
        return (dropped == 0 ? "" : "(" + dropped + " earlier lines are left out)\n") + String.join("\n", lines);
    }
}
