package io.raftkv.raft.sim;

import java.time.Duration;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * Virtual time: a queue of events that are processed one after the other on the calling thread. All randomness of a
 * simulated world comes from here. So the seed determines everything that happens, and the same seed reproduces it.
 *
 * <p>Each part of the world has its own stream of random numbers. If one part draws more or fewer numbers than before,
 * the others are not affected. Otherwise a schedule of faults could not be shrunk, because removing one fault would
 * change everything else.
 *
 * <p>A subclass can decide what is otherwise left to chance, as scenarios do to show one situation.
 */
public class Simulation {

    private static final long HASH_FACTOR = 0x9E37_79B9_7F4A_7C15L; // odd and without a pattern
    private static final int WAKE_UPS_PER_STALL = 200;
    private static final long LARGEST_READING = 1_000_000_000_000L;

    /** Events with the same time are processed in the order in which they were scheduled. */
    private record Event(long time, long order, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return time != other.time ? Long.compare(time, other.time) : Long.compare(order, other.order);
        }
    }

    private final long seed;
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private long scheduled;
    private long now;
    private long executed;

    /** A world determined by this seed. */
    public Simulation(long seed) {
        this.seed = seed;
    }

    /** The seed, to reproduce this simulation. */
    public long seed() {
        return seed;
    }

    /** Virtual time in nanoseconds since the simulation began. */
    public long now() {
        return now;
    }

    /**
     * A new stream of random numbers, determined by the seed and {@code name}. Two streams with the same name are
     * equal.
     *
     * @param name the purpose of the stream
     */
    public RandomGenerator random(String name) {
        long hash = seed;
        for (int i = 0; i < name.length(); i++) {
            hash = hash * HASH_FACTOR + name.charAt(i);
        }
        return new SplittableRandom(hash).split();
    }

    /**
     * The delay until a thread or a disk starts to work, in nanoseconds: 5 to 200 microseconds, and occasionally up to
     * 50 ms.
     *
     * @param random the random numbers of its server
     */
    protected long nanosToWakeUp(RandomGenerator random) {
        boolean stalls = random.nextInt(WAKE_UPS_PER_STALL) == 0;
        return random.nextLong(5_000, stalls ? 50_000_000 : 200_000);
    }

    /**
     * What a monotonic clock shows when a process starts, in nanoseconds: anything.
     *
     * @param random the random numbers of the clock
     */
    protected long firstReading(RandomGenerator random) {
        return random.nextLong(LARGEST_READING);
    }

    /** The number of events processed so far. */
    public long executedEvents() {
        return executed;
    }

    /**
     * Schedules an action {@code delayNanos} from now. Actions with the same time run in the order in which they were
     * scheduled.
     */
    public void schedule(long delayNanos, Runnable action) {
        events.add(new Event(now + Math.max(0, delayNanos), scheduled++, action));
    }

    /** Advances the time to the next event and processes it. Returns false if there is none. */
    public boolean step() {
        Event next = events.poll();
        if (next == null) {
            return false;
        }
        now = next.time();
        executed++;
        next.action().run();
        return true;
    }

    /** Advances the time by {@code duration}, and processes all events until then. */
    public void runFor(Duration duration) {
        long end = now + duration.toNanos();
        while (hasEventUntil(end)) {
            step();
        }
        now = end;
    }

    /**
     * Advances the time until {@code condition} holds, but at most by {@code limit}.
     *
     * @return whether the condition holds
     */
    public boolean runUntil(BooleanSupplier condition, Duration limit) {
        long end = now + limit.toNanos();
        while (!condition.getAsBoolean()) {
            if (!hasEventUntil(end)) {
                now = end;
                return condition.getAsBoolean();
            }
            step();
        }
        return true;
    }

    private boolean hasEventUntil(long time) {
        return !events.isEmpty() && events.element().time() <= time;
    }
}
