package io.raftkv.server;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Lets two threads act on a new object at the same moment, again and again, for as many seconds as {@link #SECONDS} says.
 * It needs two processors to show much. A slow machine tries fewer objects, and never fails a correct class.
 *
 * @param state creates an object
 * @param one what one thread does with it
 * @param other what the other thread does with it
 */
public record Race<S>(Supplier<S> state, Consumer<S> one, Consumer<S> other) {

    /** The system property that enables the stress tests. */
    public static final String SECONDS = "raftkv.stress.seconds";

    private static final int OBJECTS_PER_ROUND = 2_000;
    private static final int SPINS_BEFORE_YIELD = 20_000;

    /** The threads start up to this many spins apart, so that different steps of their actions meet. */
    private static final int MOST_LAG = 16;

    /** Runs the race, and checks each object after both threads have finished with it. Fails if a thread throws. */
    public void check(Consumer<S> outcome) {
        long end =
                System.nanoTime() + Duration.ofSeconds(Long.getLong(SECONDS, 0)).toNanos();
        do {
            List<S> objects = Stream.generate(state).limit(OBJECTS_PER_ROUND).toList();
            var arrivals = new AtomicInteger();
            var second = CompletableFuture.runAsync(
                    () -> act(other, objects, arrivals, MOST_LAG), task -> new Thread(task, "race").start());
            act(one, objects, arrivals, 1);
            second.join();
            objects.forEach(outcome);
        } while (System.nanoTime() < end);
    }

    @SuppressWarnings("ThreadPriorityCheck") // a thread that sleeps would miss the moment
    private void act(Consumer<S> action, List<S> objects, AtomicInteger arrivals, int objectsPerLag) {
        try {
            for (int i = 0; i < objects.size(); i++) {
                arrivals.incrementAndGet();
                for (int spins = 0; arrivals.get() < 2 * (i + 1); spins++) {
                    if (spins > SPINS_BEFORE_YIELD) {
                        Thread.yield();
                    }
                }
                for (int lag = i / objectsPerLag % MOST_LAG; lag > 0; lag--) {
                    Thread.onSpinWait();
                }
                action.accept(objects.get(i));
            }
        } finally {
            arrivals.addAndGet(2 * objects.size()); // the other thread must not wait for one that has failed
        }
    }
}
