package io.raftkv.interleaving;

import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * A permit that one thread waits for. The static methods replace those of {@code LockSupport} in the tested classes, because
 * Lincheck lets every {@code park} return spuriously, which would hide a lost wake-up.
 */
public final class Signal {

    private static final Map<Thread, Signal> OF_THREAD = Collections.synchronizedMap(new WeakHashMap<>());

    private boolean isSet;

    public synchronized void set() {
        isSet = true;
        notifyAll();
    }

    /** Waits for the permit, and takes it. If no thread sets it, Lincheck reports a deadlock. */
    public synchronized void await() {
        try {
            while (!isSet) {
                wait();
            }
            isSet = false;
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    public static void park(Object blocker) {
        findAtomically(Thread.currentThread()).await();
    }

    /** Never times out, because a timeout would hide a lost wake-up, too. */
    public static void parkNanos(Object blocker, long nanos) {
        park(blocker);
    }

    public static void unpark(Thread thread) {
        findAtomically(thread).set();
    }

    private static Signal findAtomically(Thread thread) {
        return OF_THREAD.computeIfAbsent(thread, _ -> new Signal());
    }
}
