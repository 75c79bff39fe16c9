package io.raftkv.jepsen.system.internal;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.history.Operation;
import io.raftkv.jepsen.node.internal.NodeRequest;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Checks the claim that writes resume within a time while a majority of the servers is connected.
 *
 * @param mustSurvive the servers whose loss the run was meant to test
 */
record Availability(Duration claim, List<String> mustSurvive) {

    /**
     * A time in which the faults did not change, and a majority was connected, without the {@code absent} servers.
     *
     * @param cutOff the servers that a partition separates from every majority. What their clients see does not count
     */
    record Period(long from, long to, List<String> absent, List<String> cutOff) {}

    /** A part of a period without a correct answer to a write. */
    private record Gap(Period period, long from, long to) {
        long nanos() {
            return to - from;
        }

        String text() {
            return seconds(nanos())
                    + (period.absent().isEmpty()
                            ? " with all servers"
                            : " without " + String.join(" and ", period.absent()));
        }
    }

    /** The verdict, with the longest wait for each set of absent servers. */
    Verdict check(History history, List<Period> periods) {
        Verdict verdict = check(history, periods, Set.of("cas", "txn"));
        // A failed comparison has read the value, but a server that cannot commit may abort every transaction.
        return verdict instanceof Verdict.Valid
                        && check(history, periods, Set.of("cas")) instanceof Verdict.Invalid outage
                ? new Verdict.Unknown(
                        outage.explanation() + "; all transactions were aborted as if by conflicts: lower --clients")
                : verdict;
    }

    /** The failure of a {@code conditional} function can be a correct answer. */
    private Verdict check(History history, List<Period> periods, Set<String> conditional) {
        List<Operation> allWrites = history.operations().stream()
                .filter(each -> NodeRequest.writes(
                        each.invocation().function(), each.invocation().value()))
                .toList();
        Predicate<Operation> isServed = served(history, allWrites, conditional)::contains;
        var longest = new TreeMap<String, Gap>();
        // For each server, its longest absence in which writes resumed, and the longest in which they did not.
        var shown = new HashMap<String, Long>();
        var open = new HashMap<String, Long>();
        for (Period period : periods) {
            var writes = allWrites.stream()
                    .filter(write -> !period.cutOff().contains(nodeOf(write)))
                    .toList();
            var answered = writes.stream().filter(isServed).toList();
            List<Gap> gaps = gapsIn(period, answered);
            Gap worst = Collections.max(gaps, Comparator.comparingLong(Gap::nanos));
            if (worst.nanos() > claim.toNanos()) {
                return exceeded(worst, writes, isServed);
            }
            // A leader that is cut off may go on for a moment, so only a write in the second half shows that the system
            // copes.
            if (2 * gaps.getLast().nanos() < period.to() - period.from()
                    && answered.stream().anyMatch(write -> isWithin(write, period))) {
                period.absent().forEach(server -> shown.merge(server, period.to() - period.from(), Math::max));
                longest.merge(
                        String.join(",", period.absent()),
                        worst,
                        BinaryOperator.maxBy(Comparator.comparingLong(Gap::nanos)));
            } else {
                period.absent().forEach(server -> open.merge(server, period.to() - period.from(), Math::max));
            }
        }
        // Surviving a kill says nothing about a partition. Much shorter periods are only the moments between two
        // faults.
        var survived = new HashSet<>(shown.keySet());
        survived.removeIf(server -> 2 * open.getOrDefault(server, 0L) > shown.getOrDefault(server, 0L));
        var undecided = new TreeSet<>(open.keySet());
        undecided.addAll(mustSurvive);
        undecided.removeAll(survived);
        String text = "the claim is " + seconds(claim.toNanos()) + "; the longest waits for a write: "
                + (longest.isEmpty()
                        ? "none was measured"
                        : longest.values().stream().map(Gap::text).collect(Collectors.joining(", ")))
                + (undecided.isEmpty()
                        ? ""
                        : "; not tested without " + String.join(", ", undecided)
                                + ", because the faults changed before writes resumed");
        return !longest.isEmpty() && survived.containsAll(mustSurvive)
                ? new Verdict.Valid(text)
                : new Verdict.Unknown(text);
    }

    /**
     * The writes with a correct answer. Besides successes, those are failed comparisons and aborted transactions. A client reports
     * them like an outage, so they count only if their error also occurred while that server took writes, and its next
     * other write does not fail.
     */
    private static Set<Operation> served(History history, List<Operation> writes, Set<String> conditional) {
        long firstFault = history.events().stream()
                .filter(Event::isNemesis)
                .mapToLong(Event::timeNanos)
                .findFirst()
                .orElse(Long.MAX_VALUE);
        var early = writes.stream().filter(write -> endOf(write) < firstFault).toList();
        var working = early.stream()
                .filter(write -> write.outcome() == EventType.OK)
                .map(Availability::nodeOf)
                .collect(Collectors.toSet());
        var usualErrors = early.stream()
                .filter(write -> working.contains(nodeOf(write)))
                .flatMap(write -> conflictOf(write, conditional).stream())
                .collect(Collectors.toSet());
        Set<Operation> served = Collections.newSetFromMap(new IdentityHashMap<>());
        var nextSucceeds = new HashMap<String, Boolean>();
        for (Operation write : writes.reversed()) {
            if (conflictOf(write, conditional).filter(usualErrors::contains).isEmpty()) {
                nextSucceeds.put(nodeOf(write), write.outcome() == EventType.OK);
            }
            if (nextSucceeds.getOrDefault(nodeOf(write), true)) {
                served.add(write);
            }
        }
        return served;
    }

    /** The error of a conditional write that has failed, without its values. */
    private static Optional<String> conflictOf(Operation write, Set<String> conditional) {
        return Optional.ofNullable(write.completion())
                .filter(end -> end.type() == EventType.FAIL && conditional.contains(end.function()))
                .map(Event::error)
                .map(error -> error.replaceAll("\\d+", ""));
    }

    private static String nodeOf(Operation write) {
        return String.valueOf(write.invocation().node());
    }

    private static boolean isWithin(Operation write, Period period) {
        return write.invocation().timeNanos() >= period.from() && endOf(write) <= period.to();
    }

    private static long endOf(Operation write) {
        return write.completion() == null ? Long.MAX_VALUE : write.completion().timeNanos();
    }

    private static List<Gap> gapsIn(Period period, List<Operation> writes) {
        long[] times = LongStream.concat(
                        LongStream.of(period.from(), period.to()),
                        writes.stream()
                                .mapToLong(Availability::endOf)
                                .filter(time -> time > period.from() && time < period.to()))
                .sorted()
                .toArray();
        return IntStream.range(1, times.length)
                .mapToObj(i -> new Gap(period, times[i - 1], times[i]))
                .toList();
    }

    /** The servers are to blame only if a client of the majority still tried to write when the time was up. */
    private Verdict exceeded(Gap gap, List<Operation> writes, Predicate<Operation> isServed) {
        long deadline = gap.from() + claim.toNanos();
        String text = "no write succeeded for " + gap.text() + ", from " + seconds(gap.from())
                + " on, although a majority was connected; the claim is " + seconds(claim.toNanos());
        return writes.stream()
                .filter(write -> !gap.period().absent().contains(nodeOf(write)))
                .filter(write -> endOf(write) > deadline
                        && write.invocation().timeNanos() < (isServed.test(write) ? deadline : gap.to()))
                .findFirst()
                .<Verdict>map(
                        write -> new Verdict.Invalid(text, Set.of("unavailable"), List.of((int) write.invokedAt())))
                .orElseGet(() -> new Verdict.Unknown(
                        text + ", but no client of the majority tried to write then: raise --rate or --clients"));
    }

    private static String seconds(long nanos) {
        return String.format(Locale.ROOT, "%.1f s", nanos / 1e9);
    }
}
