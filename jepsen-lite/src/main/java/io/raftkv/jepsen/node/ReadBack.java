package io.raftkv.jepsen.node;

import io.raftkv.common.Internal;
import io.raftkv.jepsen.checker.DurabilityChecker;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.model.UnsuitableEventException;
import io.raftkv.jepsen.run.TestResult.Finding;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;

/**
 * What the final reads have shown so far.
 *
 * @param model the verdict of the workload's checker
 * @param durability empty if the workload needs no such check, or no server has answered
 */
@Internal
public record ReadBack(NodeWorkload workload, Verdict model, Optional<Verdict> durability) {

    /** Judges a history in which these servers have answered all final reads. */
    public static ReadBack of(NodeWorkload workload, Verdict model, History history, Collection<String> servers) {
        return new ReadBack(
                workload,
                model,
                workload.data().filter(data -> !servers.isEmpty()).map(data -> {
                    try {
                        return new DurabilityChecker(data, servers).check(history);
                    } catch (UnsuitableEventException wrong) {
                        return new Verdict.Unknown("an answer does not fit the workload: " + wrong.expected());
                    }
                }));
    }

    /** Whether something is wrong, but may only mean that replicas have not caught up yet. */
    public boolean mayHeal() {
        return model instanceof Verdict.Invalid violation
                ? workload.mayHeal(violation)
                : durability.filter(Verdict.Invalid.class::isInstance).isPresent();
    }

    public boolean isGood() {
        return model instanceof Verdict.Valid && durability.stream().allMatch(Verdict.Valid.class::isInstance);
    }

    /** The finding about durability. After a violation of the model, replicas get no time to catch up, so a lag proves nothing. */
    public Optional<Finding> finding(Duration limit) {
        return durability
                .filter(verdict -> mayHeal()
                        || !(verdict instanceof Verdict.Invalid wrong
                                && wrong.kinds().contains(DurabilityChecker.LAGGING)))
                .map(verdict -> new Finding(DurabilityChecker.NAME, withLimit(verdict, limit)));
    }

    /** Adds to a violation how long the tester has waited for it to heal, if it has. */
    public Verdict withLimit(Verdict verdict, Duration limit) {
        return mayHeal() && verdict instanceof Verdict.Invalid(var text, var kinds, var events)
                ? new Verdict.Invalid(
                        text + "\n  the final reads were repeated up to the limit of " + limit.toSeconds() + " s",
                        kinds,
                        events)
                : verdict;
    }
}
