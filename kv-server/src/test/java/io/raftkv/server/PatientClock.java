package io.raftkv.server;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * The clock of servers in a test's JVM. It follows real time while the servers wait, and almost stops while one of their
 * threads is held up by other programs, a slow disk or the garbage collector. So a timeout expires if a peer is gone, but
 * not if it is merely slow.
 *
 * <p>Time passes in rounds. A round ends when each thread that was working has finished, and only its first 25 ms count
 * in full.
 */
public final class PatientClock implements LongSupplier {
    private static final long PAUSE_NANOS = Duration.ofMillis(10).toNanos();
    private static final long COUNTED_NANOS = Duration.ofMillis(25).toNanos();
    private static final int SLOWDOWN = 100;

    /** A thread that never finishes must not stop all timers. */
    private static final long LONGEST_ROUND_NANOS = Duration.ofSeconds(1).toNanos();

    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    /** For {@link KvServer#start}. */
    public static final LongSupplier SHARED = start();

    private final LongSupplier real;
    private long realAtRound;
    private long ownAtRound;

    PatientClock(LongSupplier real) {
        this.real = real;
        realAtRound = real.getAsLong();
        ownAtRound = realAtRound;
    }

    private static PatientClock start() {
        var clock = new PatientClock(System::nanoTime);
        Thread.ofPlatform().name("patient-clock").daemon().start(clock::run);
        return clock;
    }

    @Override
    public synchronized long getAsLong() {
        long elapsed = real.getAsLong() - realAtRound;
        return ownAtRound + Math.min(elapsed, COUNTED_NANOS) + Math.max(0, elapsed - COUNTED_NANOS) / SLOWDOWN;
    }

    synchronized void beginRound() {
        ownAtRound = getAsLong();
        realAtRound = real.getAsLong();
    }

    private void run() {
        while (true) {
            long begin = System.nanoTime();
            var working = workingThreads();
            do {
                LockSupport.parkNanos(PAUSE_NANOS);
                working.removeIf(thread -> !isWorking(thread));
            } while (!working.isEmpty() && System.nanoTime() - begin < LONGEST_ROUND_NANOS);
            beginRound();
        }
    }

    static List<Thread> workingThreads() {
        var root = Thread.currentThread().getThreadGroup();
        while (root.getParent() != null) {
            root = root.getParent();
        }
        var threads = new Thread[2 * THREADS.getThreadCount()];
        var working = new ArrayList<>(Arrays.asList(threads).subList(0, root.enumerate(threads)));
        working.removeIf(thread -> !isWorking(thread));
        return working;
    }

    /** In native code, a loop of a node waits for the disk, but a thread of Netty waits for its sockets. */
    private static boolean isWorking(Thread thread) {
        var state = thread.getState();
        if (state != Thread.State.RUNNABLE && state != Thread.State.BLOCKED) {
            return false;
        }
        String name = thread.getName();
        if (name.startsWith("raft-transport-") || name.startsWith("client-")) {
            var info = THREADS.getThreadInfo(thread.threadId());
            return info != null && !info.isInNative();
        }
        return name.contains("/raft-");
    }
}
