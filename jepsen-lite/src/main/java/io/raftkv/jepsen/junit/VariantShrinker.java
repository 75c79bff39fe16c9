package io.raftkv.jepsen.junit;

import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.run.Operations;
import io.raftkv.jepsen.run.TestResult.Finding;
import io.raftkv.jepsen.shrink.internal.Fewer;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/** Finds the fewest operations and faults with which a test still fails in the same way. The test limits the time. */
final class VariantShrinker {

    private final ClusterTest settings;
    private final Function<Variant, Judgement> test;
    private final long deadline;

    private Variant smallest;
    private Judgement judgement;

    /**
     * Begins with a failed run.
     *
     * @param test runs a variant and judges it
     */
    VariantShrinker(ClusterTest settings, long seed, Judgement failed, Function<Variant, Judgement> test) {
        this.settings = settings;
        this.test = test;
        this.smallest = Variant.of(seed);
        this.judgement = failed;
        this.deadline =
                System.nanoTime() + Duration.ofSeconds(settings.shrinkSeconds()).toNanos();
    }

    /** The smallest run found in time; the given one if no smaller one fails or if no check is violated. */
    Judgement find() {
        List<Finding> violations = judgement.violations();
        if (!violations.isEmpty()) {
            Finding failure = violations.getLast();
            Variant before;
            do {
                before = smallest;
                var begun = List.copyOf(Operations.begunIn(judgement.history(), settings.clients()));
                Fewer.of(begun, fewer -> stillFails(failure, smallest.operations(Operations.only(fewer))));
                var steps = judgement.schedule().steps();
                Fewer.of(steps, fewer -> stillFails(failure, smallest.schedule(new Schedule(fewer))));
            } while (!smallest.equals(before));
        }
        return judgement;
    }

    private boolean stillFails(Finding failure, Variant smaller) {
        if (System.nanoTime() - deadline >= 0) {
            return false;
        }
        Judgement tried = test.apply(smaller);
        if (tried.violations().stream().noneMatch(failure::failsLike)) {
            return false;
        }
        smallest = smaller;
        judgement = tried;
        return true;
    }
}
