package io.raftkv.jepsen.node.internal;

import io.raftkv.jepsen.checker.DurabilityChecker;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.model.UnsuitableEventException;
import io.raftkv.jepsen.run.TestResult.Finding;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What the final reads have shown so far.
 *
 * @param model the verdict of the workload's checker
 * @param durability empty if the workload needs no such check, or no server has answered
 */
public record ReadBack(NodeWorkload workload, Verdict model, Optional<Verdict> durability) {

    /** Servers serve side by side if successive answers come from different ones so often, and in one of so many cases. */
    private static final int MIN_SWITCHES = 3;

    private static final int ANSWERS_PER_SWITCH = 10;

    /**
     * The servers that have served earlier, but have not answered the final reads. There are none in a system that serves only at its
     * leader: one whose servers have answered side by side neither before the first fault nor now.
     */
    public static List<String> absentServers(List<Event> events, Collection<String> answering) {
        List<String> early = serversOfSuccesses(events.stream().takeWhile(event -> !event.isNemesis()));
        long switches = IntStream.range(1, early.size())
                .filter(i -> !early.get(i).equals(early.get(i - 1)))
                .count();
        if (answering.size() < 2 && switches < Math.max(MIN_SWITCHES, early.size() / ANSWERS_PER_SWITCH)) {
            return List.of();
        }
        return serversOfSuccesses(events.stream()).stream()
                .distinct()
                .filter(server -> !answering.contains(server))
                .sorted()
                .toList();
    }

    private static List<String> serversOfSuccesses(Stream<Event> events) {
        return events.filter(event -> event.type() == EventType.OK)
                .flatMap(event -> Stream.ofNullable(event.node()))
                .toList();
    }

    /** The verdict on servers that stay away. That is no violation, because some systems need an operator to take them back. */
    public static Verdict stayedAway(List<String> absent, Duration limit) {
        return new Verdict.Unknown(String.join(", ", absent)
                + " served earlier, but did not answer the final reads within " + limit.toSeconds() + " s");
    }

    /** Judges a history in which these servers have answered all final reads. */
    public static ReadBack of(NodeWorkload workload, Verdict model, History history, Collection<String> servers) {
        return new ReadBack(
                workload,
                model,
                workload.data().filter(data -> !servers.isEmpty()).map(data -> {
                    try {
                        return new DurabilityChecker(data, servers, workload.readsUncommitted()).check(history);
                    } catch (UnsuitableEventException wrong) {
                        return new Verdict.Unknown("an answer does not fit the workload: " + wrong.expected());
                    }
                }));
    }

    /** Whether something is wrong, but may only mean that replicas have not caught up yet. */
    public boolean mayHeal() {
        return model instanceof Verdict.Invalid violation
                ? workload.mayHeal(violation) || hasDurabilityViolation(DurabilityChecker.LOST)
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
    public Optional<Finding> finding(Duration limit) {
        return durability
                .filter(verdict -> mayHeal() || !hasDurabilityViolation(DurabilityChecker.LAGGING))
                .map(verdict -> new Finding(DurabilityChecker.NAME, withLimit(verdict, limit)));
    }

    /** Adds to a violation how long the tester has waited for it to heal, if it has. */
    public Verdict withLimit(Verdict verdict, Duration limit) {
        boolean isFinal =
                verdict.equals(model) && model instanceof Verdict.Invalid violation && !workload.mayHeal(violation);
        return mayHeal() && !isFinal && verdict instanceof Verdict.Invalid(var text, var kinds, var events)
                ? new Verdict.Invalid(
                        text + "\n  the final reads were repeated up to the limit of " + limit.toSeconds() + " s",
                        kinds,
                        events)
                : verdict;
    }
}
