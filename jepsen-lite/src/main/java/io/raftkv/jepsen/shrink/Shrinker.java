package io.raftkv.jepsen.shrink;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.run.Operations;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.TestResult.Finding;
import io.raftkv.jepsen.shrink.internal.Fewer;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Makes a failing run smaller: shorter, and with fewer faults, clients, servers and operations, as long as it still
 * fails. The same check must fail, in one of the same ways. That check is the last one violated in the whole run, which
 * is the check of the clients' history if that fails at all. Any other failure does not count.
 *
 * <p>Faults are removed first: they are few and explain the most, and trying the many operations can use up all the time.
 * The exception is a run that also fails without any fault. That failure depends on chance, such as a message that takes a
 * millisecond longer, and needs many operations. There the operations are removed first, which leaves the failure that a
 * fault explains. Everything that remains keeps its time: a fault at 12 s still happens at 12 s.
 *
 * <p>For one thread.
 */
public final class Shrinker {

    private static final Duration SHORTEST_CUT = Duration.ofMillis(50);

    private final Function<Plan, TestResult> world;
    private final Duration within;
    private final LongSupplier clock;
    private final Consumer<Shrunk> progress;

    private long began;
    private int runs;
    private final Finding failure;
    private Plan smallest;
    private TestResult result;

    /**
     * Begins with a failed run.
     *
     * @param failing the run
     * @param failed its result
     * @param world runs a plan; must return the same result each time
     * @param within no run begins after this time; a run in progress is completed
     * @param clock monotonic nanoseconds
     * @param progress receives each smaller run that still fails
     * @throws IllegalArgumentException if no check of {@code failed} is violated
     */
    public Shrinker(
            Plan failing,
            TestResult failed,
            Function<Plan, TestResult> world,
            Duration within,
            LongSupplier clock,
            Consumer<Shrunk> progress) {
        this.smallest = failing;
        this.result = failed;
        this.world = world;
        this.within = within;
        this.clock = clock;
        this.progress = progress;
        this.failure = failed.findings().stream()
                .filter(finding -> finding.verdict() instanceof Verdict.Invalid)
                .reduce((earlier, later) -> later)
                .orElseThrow(() -> new IllegalArgumentException("a run that does not fail cannot be made smaller"));
    }

    private boolean failsAlike(TestResult tried) {
        return tried.findings().stream().anyMatch(failure::failsLike);
    }

    /** The check that fails in every smaller run, with the ways in which it fails if it distinguishes several. */
    public String failure() {
        return failure.verdict() instanceof Verdict.Invalid(var explanation, var kinds, var events) && !kinds.isEmpty()
                ? failure.check() + " (" + String.join(" or ", kinds) + ")"
                : failure.check();
    }

    /** Makes the run as small as possible in the available time. */
    public Shrunk shrink() {
        began = clock.getAsLong();
        stillFails(smallest.operations(Operations.only(List.of()))); // if so, all further runs are fast
        if (needsFaults()) {
            fewerFaults();
        }
        Plan before;
        do {
            before = smallest;
            fewerOperations();
            fewerFaults();
            shorter();
            fewerClients();
            fewerNodes();
        } while (!smallest.equals(before) && !isOutOfTime());
        return shrunk(isOutOfTime() ? Shrunk.Ending.OUT_OF_TIME : Shrunk.Ending.NOTHING_LEFT_OUT);
    }

    private boolean needsFaults() {
        if (isOutOfTime() || smallest.schedule().steps().isEmpty()) {
            return false;
        }
        runs++;
        return !failsAlike(world.apply(smallest.steps(List.of())));
    }

    private void shorter() {
        Duration cut = smallest.spec().time().dividedBy(2);
        while (cut.compareTo(SHORTEST_CUT) >= 0) {
            Duration shorter =
                    Duration.ofMillis(smallest.spec().time().minus(cut).toMillis());
            if (!shorter.isPositive() || !stillFails(smallest.until(shorter))) {
                cut = cut.dividedBy(2);
            }
        }
    }

    private void fewerFaults() {
        Fewer.of(smallest.schedule().steps(), fewer -> stillFails(smallest.steps(fewer)));
    }

    private void fewerClients() {
        for (int clients = 1; clients < smallest.spec().clients(); clients++) {
            stillFails(smallest.clients(clients));
        }
    }

    private void fewerNodes() {
        for (int nodes = 1; nodes < smallest.spec().nodes(); nodes++) {
            stillFails(smallest.nodes(nodes));
        }
    }

    private void fewerOperations() {
        var begun =
                List.copyOf(Operations.begunIn(result.history(), smallest.spec().clients()));
        Fewer.of(begun, fewer -> stillFails(smallest.operations(Operations.only(fewer))));
    }

    /** Runs a smaller plan if there is time, and keeps it if it still fails. */
    private boolean stillFails(Plan smaller) {
        if (isOutOfTime()) {
            return false;
        }
        runs++;
        TestResult tried = world.apply(smaller);
        if (!failsAlike(tried)) {
            return false;
        }
        smallest = smaller;
        result = tried;
        progress.accept(shrunk(Shrunk.Ending.NOT_YET));
        return true;
    }

    private boolean isOutOfTime() {
        return clock.getAsLong() - began >= within.toNanos();
    }

    private Shrunk shrunk(Shrunk.Ending ending) {
        return new Shrunk(smallest, result, runs, Duration.ofNanos(clock.getAsLong() - began), ending);
    }
}
