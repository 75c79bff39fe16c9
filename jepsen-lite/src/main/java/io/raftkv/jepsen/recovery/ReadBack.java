package io.raftkv.jepsen.recovery;

import io.raftkv.jepsen.checker.DurabilityChecker;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.run.TestResult.Finding;
import java.time.Duration;
import java.util.Optional;

/**
 * What the final reads have shown so far.
 *
 * @param model the verdict of the workload's checker
 * @param modelMayHeal whether that is a violation which may only mean that replicas have not caught up yet
 * @param durability empty if the workload needs no such check, or no server has answered
 */
public record ReadBack(Verdict model, boolean modelMayHeal, Optional<Verdict> durability) {

    /** Whether something is wrong, but may only mean that replicas have not caught up yet. */
    public boolean mayHeal() {
        return model instanceof Verdict.Invalid
                ? modelMayHeal || hasDurabilityViolation(DurabilityChecker.LOST)
                : durability.filter(Verdict.Invalid.class::isInstance).isPresent();
    }

    private boolean hasDurabilityViolation(String kind) {
        return durability.orElse(null) instanceof Verdict.Invalid wrong
                && wrong.kinds().contains(kind);
    }

    public boolean isGood() {
        return model instanceof Verdict.Valid && durability.stream().allMatch(Verdict.Valid.class::isInstance);
    }

    /** The finding about durability. After a violation of the model, the tester waits only for a write that no server shows, so a lag proves nothing. */
    Optional<Finding> finding(Duration limit) {
        return durability
                .filter(verdict -> mayHeal() || !hasDurabilityViolation(DurabilityChecker.LAGGING))
                .map(verdict -> new Finding(DurabilityChecker.NAME, withLimit(verdict, limit)));
    }

    /** Adds to a violation how long the tester has waited for it to heal, if it has. */
    Verdict withLimit(Verdict verdict, Duration limit) {
        boolean isFinal = verdict.equals(model) && model instanceof Verdict.Invalid && !modelMayHeal;
        return mayHeal() && !isFinal && verdict instanceof Verdict.Invalid(var text, var kinds, var events)
                ? new Verdict.Invalid(
                        text + "\n  the final reads were repeated up to the limit of " + limit.toSeconds() + " s",
                        kinds,
                        events)
                : verdict;
    }
}
