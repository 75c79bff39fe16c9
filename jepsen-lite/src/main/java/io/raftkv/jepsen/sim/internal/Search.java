package io.raftkv.jepsen.sim.internal;

import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.run.internal.SeedLoop;
import io.raftkv.jepsen.run.internal.TestGenerator;
import io.raftkv.jepsen.sim.Build;
import io.raftkv.jepsen.sim.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs the tests of successive seeds side by side, until one finds a violation or the time is up. An object is for one
 * search.
 */
public final class Search {

    /**
     * How far a search has come.
     *
     * @param elapsed its duration so far
     * @param good the number of runs that kept all promises
     * @param unknown the number of runs that showed too little for a verdict
     * @param operations the number of operations in all these runs
     */
    public record Progress(Duration elapsed, long good, long unknown, long operations) {
        private Progress and(TestResult result, Duration now) {
            return new Progress(
                    now,
                    good + (result.isGood() ? 1 : 0),
                    unknown + (result.isGood() || result.isViolated() ? 0 : 1),
                    operations + result.history().operations().size());
        }
    }

    private final LongFunction<TestResult> test;
    private final Duration within;
    private final Consumer<Progress> listener;
    private final long begun = System.nanoTime();
    private final List<TestResult> violations = new ArrayList<>();
    private Progress progress = new Progress(Duration.ZERO, 0, 0, 0);
    private @Nullable TestResult lastUnknown;
    private final long firstSeed;

    /**
     * Creates a search.
     *
     * @param test runs the test of a seed
     * @param firstSeed the first seed
     * @param within no run begins after this time
     * @param listener receives the progress after each run, by any thread but only one at a time
     */
    public Search(LongFunction<TestResult> test, long firstSeed, Duration within, Consumer<Progress> listener) {
        this.test = test;
        this.firstSeed = firstSeed;
        this.within = within;
        this.listener = listener;
    }

    /** Creates a search with tests of a build that are drawn at random. */
    public static Search of(
            TestGenerator draw, Build build, long firstSeed, Duration within, Consumer<Progress> listener) {
        return new Search(
                seed -> {
                    TestSpec spec = draw.test(seed);
                    return SimulatedWorld.run(spec, spec.schedule(), build);
                },
                firstSeed,
                within,
                listener);
    }

    /**
     * Searches on a number of threads. Returns the violation with the lowest seed, if there is one.
     *
     * @throws IllegalStateException if a run could not be carried out; the message names its seed
     */
    public Optional<TestResult> run(int threads) throws InterruptedException {
        SeedLoop.run(firstSeed, threads, seed -> continues(), this::runSeed);
        return violations.stream()
                .min(Comparator.comparingLong(violation -> violation.spec().seed()));
    }

    /** How far the search has come. */
    public synchronized Progress progress() {
        return progress;
    }

    /** The latest run that showed too little for a verdict, if there is one. */
    public synchronized Optional<TestResult> lastUnknown() {
        return Optional.ofNullable(lastUnknown);
    }

    private void runSeed(long seed) {
        try {
            add(test.apply(seed));
        } catch (RuntimeException failed) {
            throw new IllegalStateException("the test of seed " + seed + " failed: " + failed, failed);
        }
    }

    private synchronized boolean continues() {
        return violations.isEmpty() && elapsed().compareTo(within) < 0;
    }

    private synchronized void add(TestResult result) {
        progress = progress.and(result, elapsed());
        if (result.isViolated()) {
            violations.add(result);
        } else if (!result.isGood()) {
            lastUnknown = result;
        }
        listener.accept(progress);
    }

    private Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - begun);
    }
}
