package io.raftkv.jepsen.process.internal;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.process.HarnessException;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.TestSpec;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The runs with real processes between the simulated runs of a search. They test what the simulation lacks: threads, gRPC,
 * RocksDB, and the code that connects these. They run one at a time and take about a quarter of the time. First each
 * workload has a short race at one server; after that, clusters under faults and races alternate. One more cluster, with pauses
 * and kills, follows the first race at once, and does not count towards the quarter. Thread-safe.
 */
public final class RealRuns {

    /** The simulation finds half of all bugs sooner, and its runs can be replayed. */
    private static final Duration FIRST = Duration.ofSeconds(5);

    /** The search lasts so many times as long as the real runs in it. */
    private static final int SHARE = 4;

    /** The usual time to start and stop servers, and to check the history. */
    private static final Duration OVERHEAD = Duration.ofSeconds(5);

    private final ProcessTestGenerator draw;
    private final Function<TestSpec, TestResult> trial;
    private final long firstSeed;
    private final Duration within;
    private final Supplier<Duration> clock;
    private final Consumer<String> lines;
    private Duration spent = Duration.ZERO;
    private int begun;
    private boolean hasHadCluster;

    /** Whether the run in progress is the first cluster. */
    private boolean isExtra;

    private boolean hasEnded;
    private @Nullable Thread runner;

    /**
     * Creates the runs of one search.
     *
     * @param within the length of the search
     * @param clock the time since the search began
     * @param lines receives the result of each run, with the command that repeats it
     */
    public RealRuns(
            ProcessTestGenerator draw,
            ProcessTrial trial,
            long firstSeed,
            Duration within,
            Supplier<Duration> clock,
            Consumer<String> lines) {
        this(trial::run, draw, firstSeed, within, clock, lines);
    }

    /** The same with a function that runs a test and confirms its violation. */
    public RealRuns(
            Function<TestSpec, TestResult> trial,
            ProcessTestGenerator draw,
            long firstSeed,
            Duration within,
            Supplier<Duration> clock,
            Consumer<String> lines) {
        this.draw = draw;
        this.trial = trial;
        this.firstSeed = firstSeed;
        this.within = within;
        this.clock = clock;
        this.lines = lines;
    }

    /** Performs the next run on this thread if it is due, and returns its result if that is a violation. */
    public Optional<TestResult> runIfDue() {
        TestSpec test = takeDueTest();
        if (test == null) {
            return Optional.empty();
        }
        Duration begin = clock.get();
        try {
            TestResult result = trial.apply(test);
            if (result.isViolated()) {
                return Optional.of(result);
            }
            lines.accept("real processes: " + summary(result));
        } catch (HarnessException | UncheckedIOException impossible) {
            giveUp(String.valueOf(impossible.getMessage()));
        } finally {
            finish(clock.get().minus(begin));
        }
        return Optional.empty();
    }

    /** One line with the conclusion of a run, the reason if it is unknown, and the command that repeats the run. */
    public static String summary(TestResult result) {
        String doubt = doubtOf(result);
        return result.conclusion() + (doubt.isEmpty() ? "" : " (" + doubt + ")") + ", "
                + result.history().operations().size() + " operations: "
                + result.spec().commandLine("process");
    }

    private static String doubtOf(TestResult result) {
        return result.findings().stream()
                .filter(finding -> finding.verdict() instanceof Verdict.Unknown)
                .flatMap(finding -> finding.verdict().explanation().lines())
                .findFirst()
                .orElse("");
    }

    /** Aborts the run in progress, and begins no other one. */
    public synchronized void end() {
        hasEnded = true;
        if (runner != null) {
            runner.interrupt();
        }
    }

    private synchronized @Nullable TestSpec takeDueTest() {
        Duration now = clock.get();
        if (hasEnded || runner != null || now.compareTo(FIRST) < 0) {
            return null;
        }
        isExtra = begun == 1 && !hasHadCluster;
        if (isExtra) {
            hasHadCluster = true;
            TestSpec cluster = draw.firstCluster(firstSeed);
            return now.plus(cluster.time()).plus(OVERHEAD).compareTo(within) > 0 ? null : begin(cluster);
        }
        if (now.compareTo(spent.multipliedBy(SHARE)) < 0) {
            return null;
        }
        int workloads = draw.workloads().size();
        int later = begun - workloads;
        TestSpec test = later >= 0 && later % 2 == 0
                ? draw.test(firstSeed + later / 2)
                : draw.race(later < 0 ? begun : later / 2, firstSeed + begun);
        Duration length = test.time().plus(OVERHEAD);
        if (now.plus(length).compareTo(within) > 0
                || spent.plus(length).multipliedBy(SHARE).compareTo(within) > 0) {
            return null;
        }
        begun++;
        return begin(test);
    }

    private synchronized TestSpec begin(TestSpec test) {
        runner = Thread.currentThread();
        return test;
    }

    private synchronized void giveUp(String reason) {
        if (!hasEnded) {
            hasEnded = true;
            lines.accept("real processes: this run and all later ones are skipped:  " + reason);
        }
    }

    private synchronized void finish(Duration length) {
        spent = isExtra ? spent : spent.plus(length);
        runner = null;
        if (hasEnded) {
            var _ = Thread.interrupted(); // the interrupt of end() concerns only the run
        }
    }
}
