package io.raftkv.client.ctl.apply;

import io.raftkv.client.KvException;
import io.raftkv.client.RequestRefusedException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One run: plans, carries out what is safe now, and plans again, until nothing is left.
 *
 * <p>Permissions are granted before others are revoked, and voters that are down are removed first. The run stops at a
 * change that has no effect.
 */
final class Reconciler {

    /** Lets time pass while the cluster is not ready for the next step. */
    interface WaitPolicy {
        /** Waits a little. Returns false if the time is up. */
        boolean pause() throws InterruptedException;
    }

    private final Supplier<List<PlannedChange>> planner;
    private final Consumer<String> progress;
    private final Set<String> done = new HashSet<>();
    private final Set<String> told = new HashSet<>();
    private String doing = "";

    /** @param progress receives each change once it is made, and each reason for waiting */
    Reconciler(Supplier<List<PlannedChange>> planner, Consumer<String> progress) {
        this.planner = planner;
        this.progress = progress;
    }

    /** Returns what still differs or why the run has failed, one line each; nothing if the cluster is as declared. */
    List<String> run(WaitPolicy timeout) throws InterruptedException {
        while (true) {
            List<String> left;
            List<String> awaited;
            try {
                var steps = plan();
                var open = steps.stream()
                        .filter(step -> step.kind() != PlannedChange.Kind.BY_HAND)
                        .toList();
                left = steps.stream().map(PlannedChange::text).toList();
                if (open.isEmpty()) {
                    return left;
                }
                if (open.getFirst().kind() != PlannedChange.Kind.WAIT) {
                    safeNow(open).forEach(this::carryOut);
                    continue;
                }
                awaited = open.stream()
                        .filter(step -> step.kind() == PlannedChange.Kind.WAIT)
                        .map(PlannedChange::text)
                        .toList();
            } catch (UnfitFileException unfit) {
                return List.of(String.valueOf(unfit.getMessage()));
            } catch (KvException failure) {
                left = List.of("cannot " + doing + ": " + failure.getMessage());
                if (isFinal(failure)) {
                    return left;
                }
                awaited = List.of(left.getFirst() + "; trying again");
            }
            if (!timeout.pause()) {
                return left;
            }
            awaited.stream().filter(told::add).forEach(progress);
        }
    }

    /**
     * The plan ends at a change that this run has already made. Making it twice could go on forever, for example against
     * another run with another file. Skipping it is not safe either, because later steps rely on it.
     */
    private List<PlannedChange> plan() {
        doing = "look at the cluster";
        var steps = new ArrayList<PlannedChange>();
        for (PlannedChange step : planner.get()) {
            if (!done.contains(step.text())) {
                steps.add(step);
            } else if (step.kind() != PlannedChange.Kind.MAINTENANCE) {
                steps.add(PlannedChange.byHand(
                        "'" + step.text() + "' had no effect, or was undone at once; find out why"));
                break;
            }
        }
        return steps;
    }

    private void carryOut(PlannedChange step) {
        doing = step.text();
        step.action().run();
        done.add(doing);
        progress.accept(doing);
    }

    int changes() {
        return done.size();
    }

    /** The changes at the start of a plan, up to the first one after which the cluster needs another look. */
    private static List<PlannedChange> safeNow(List<PlannedChange> plan) {
        int plain = (int) plan.stream()
                .takeWhile(step -> step.kind() == PlannedChange.Kind.CHANGE)
                .count();
        return plan.subList(0, Math.max(1, plain));
    }

    /** A failed precondition may pass: a learner catches up, a member returns, or somebody else was faster. */
    private static boolean isFinal(KvException failure) {
        return failure instanceof RequestRefusedException
                && !Set.of("FAILED_PRECONDITION", "NOT_FOUND", "OUT_OF_RANGE").contains(failure.code());
    }
}
