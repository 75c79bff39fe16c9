package io.raftkv.jepsen.checker;

import io.raftkv.jepsen.checker.etcd.Contradiction;
import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.history.Operation;
import io.raftkv.jepsen.model.Arguments;
import io.raftkv.jepsen.model.UnsuitableEventException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks that no lease ends early, that each lease ends after its last renewal, and that all its keys are deleted
 * together.
 *
 * <p>The key of an event names the lease. {@code grant} of a TTL in seconds answers the granted TTL, after all keys of
 * the lease were put at once. {@code keep-alive} answers the TTL, or 0 if the lease has ended. {@code revoke} ends the
 * lease. {@code time-to-live} answers the remaining whole seconds, or -1 if the lease has ended.
 * {@code read} answers the number of keys of each lease that has any: {@code now} and, if it was readable,
 * {@code before}, one revision earlier.
 *
 * <p>Times are those of the history. A server's clock may run up to 20 % too fast, and each clock fault may shorten a
 * lease by {@link #LOST_PER_CLOCK_FAULT}. In the history, the names or steps of these faults must start with {@code clock-}.
 * Leases must end only after {@code heal}, because they cannot end while there is no leader.
 *
 * @param keys the number of keys of each lease
 */
public record LeaseChecker(int keys) implements Checker {

    /** How much earlier a lease may end for each clock fault since its last renewal. */
    public static final Duration LOST_PER_CLOCK_FAULT = Duration.ofMillis(1_500);

    /** The maximum time from the expiry of a lease to the deletion of its keys, after all faults are healed. */
    public static final Duration LONGEST_DELAY = Duration.ofSeconds(10);

    /** A store rounds the remaining time down, and counts it in steps of up to 1.5 s. */
    private static final long COARSE_SECONDS = 3;

    private static final double FASTEST_CLOCK = 1.2;
    private static final double NANOS_PER_SECOND = 1e9;

    /** The operations on one lease. */
    private static final class Lease {
        private long ttl;
        private @Nullable Operation grant;
        private @Nullable Operation lastRenewal;
        private @Nullable Operation revocation;

        /** The end of the last operation that may have renewed the lease. */
        private long lastSign;
    }

    /** An operation that shows that a lease has ended. */
    private record End(String lease, Operation operation) {}

    /** An answer with the seconds that a lease has left, and the last renewal that began before it. */
    private record Query(
            Operation operation,
            long left,
            Lease lease,
            @Nullable Operation renewal) {}

    @Override
    public String name() {
        return "lease";
    }

    @Override
    public Verdict check(History history) throws UnsuitableEventException {
        Map<String, Lease> leases = new TreeMap<>();
        var reads = new ArrayList<Arguments>();
        var ends = new ArrayList<End>();
        var queries = new ArrayList<Query>();
        for (Operation operation : history.operations()) {
            var arguments = new Arguments(operation);
            String key = operation.invocation().key();
            if (arguments.function().equals("read")) {
                if (arguments.isAnswered()) {
                    reads.add(arguments);
                }
            } else if (key == null) {
                throw arguments.wrongArgument("a lease as key");
            } else if (arguments.function().equals("time-to-live")) {
                Lease lease = leases.get(key);
                if (lease != null && arguments.answer() instanceof Long left) {
                    queries.add(new Query(operation, left, lease, lease.lastRenewal));
                    if (left < 0) {
                        ends.add(new End(key, operation));
                    }
                }
            } else {
                note(arguments, key, leases.computeIfAbsent(key, absent -> new Lease()), ends);
                if (arguments.function().equals("grant")
                        && arguments.asked() instanceof Long ttl
                        && arguments.answer() instanceof Long granted
                        && granted < Math.max(1, ttl)) {
                    return Violations.violation(
                            "time to live", "lease " + key + " was granted for only " + granted + " s", operation);
                }
            }
        }
        long healedAt = healedAt(history);
        for (Arguments read : reads) {
            var violation = violation(read, leases, healedAt);
            if (violation != null) {
                return violation;
            }
            Map<?, ?> now = state(read, "now");
            leases.keySet().stream()
                    .filter(lease -> !now.containsKey(lease))
                    .forEach(lease -> ends.add(new End(lease, read.operation())));
        }
        for (End end : ends) {
            Lease lease = leases.get(end.lease);
            if (lease != null && isEarly(end.operation, lease, history)) {
                return earlyEnd(end, lease);
            }
        }
        var wrong = Contradiction.first(queries, query -> violation(query, history));
        if (wrong != null) {
            return wrong;
        }
        long granted =
                leases.values().stream().filter(lease -> lease.grant != null).count();
        return granted == 0 || reads.isEmpty()
                ? new Verdict.Unknown(granted + " leases were granted, and " + reads.size() + " reads were answered")
                : new Verdict.Valid(
                        granted + " leases lasted as long as they were renewed and ended with all their keys, as "
                                + reads.size() + " reads show");
    }

    private static void note(Arguments arguments, String name, Lease lease, List<End> ends)
            throws UnsuitableEventException {
        Operation operation = arguments.operation();
        boolean isRenewal = arguments.answer() instanceof Long ttl && ttl > 0;
        switch (arguments.function()) {
            case "grant" -> {
                if (!(arguments.asked() instanceof Long ttl)) {
                    throw arguments.wrongArgument("a TTL");
                }
                lease.ttl = arguments.answer() instanceof Long granted ? granted : ttl;
                lease.grant = isRenewal ? operation : null;
            }
            case "keep-alive" -> {
                if (arguments.isAnswered() && !isRenewal) {
                    ends.add(new End(name, operation));
                }
            }
            case "revoke" -> {
                if (operation.outcome() != EventType.FAIL) {
                    lease.revocation = operation;
                }
                return;
            }
            default -> throw arguments.wrongFunction("grant, keep-alive, revoke, time-to-live, read");
        }
        if (isRenewal) {
            lease.lastRenewal = operation;
        }
        lease.lastSign = Math.max(lease.lastSign, endOf(operation));
    }

    private static long endOf(Operation operation) {
        Event completion = operation.completion();
        return completion == null ? operation.invocation().timeNanos() : completion.timeNanos();
    }

    /** The time at which all faults were healed. If the history does not contain it, the end of time. */
    private static long healedAt(History history) {
        return history.events().stream()
                .filter(event -> event.isNemesis() && event.function().equals("heal"))
                .mapToLong(Event::timeNanos)
                .max()
                .orElse(Long.MAX_VALUE);
    }

    private static Map<?, ?> state(Arguments read, String when) throws UnsuitableEventException {
        return read.answeredMap().get(when) instanceof Map<?, ?> state ? state : Map.of();
    }

    /** Whether a read shows keys that should have been deleted. */
    private Verdict.@Nullable Invalid violation(Arguments read, Map<String, Lease> leases, long healedAt)
            throws UnsuitableEventException {
        for (String when : List.of("now", "before")) {
            for (Map.Entry<?, ?> shown : state(read, when).entrySet()) {
                if (!shown.getValue().equals((long) keys)) {
                    return Violations.violation(
                            "left behind",
                            "lease " + shown.getKey() + " has " + shown.getValue() + " of its " + keys + " keys",
                            read.operation());
                }
            }
        }
        for (Object name : state(read, "now").keySet()) {
            Lease lease = leases.get(String.valueOf(name));
            if (lease == null) {
                return Violations.violation("never granted", "lease " + name + " was never granted", read.operation());
            }
            Operation revocation = lease.revocation;
            if (revocation != null
                    && revocation.completedAt() < read.operation().invokedAt()) {
                return Violations.violation(
                        "left behind",
                        "lease " + name + " still has keys after it was revoked",
                        revocation,
                        read.operation());
            }
            double latest = Math.max(healedAt, lease.lastSign) + lease.ttl * NANOS_PER_SECOND + LONGEST_DELAY.toNanos();
            if (read.operation().invocation().timeNanos() > latest) {
                return Violations.violation(
                        "never ends",
                        "lease " + name + " still has keys, more than " + LONGEST_DELAY.toSeconds()
                                + " s after it expired",
                        read.operation());
            }
        }
        return null;
    }

    /**
     * Whether an operation shows that a lease ended too soon after the start of its last renewal. A successful renewal
     * always precedes the end of the lease.
     */
    private static boolean isEarly(Operation end, Lease lease, History history) {
        Operation grant = lease.grant;
        Operation renewal = lease.lastRenewal;
        Operation revocation = lease.revocation;
        if (grant == null || renewal == null || grant.completedAt() >= end.invokedAt()) {
            return false;
        }
        if (revocation != null && revocation.invokedAt() < end.completedAt()) {
            return false;
        }
        return isTooSoon(end, renewal, lease.ttl, history);
    }

    /** Whether an answer shows less time than the lease must have left. */
    private static Verdict.@Nullable Invalid violation(Query query, History history) {
        Operation renewal = query.renewal;
        Operation operation = query.operation;
        if (renewal == null || query.left < 0 || renewal.completedAt() > operation.invokedAt()) {
            return null;
        }
        boolean isTooLittle = isTooSoon(operation, renewal, query.lease.ttl - query.left - COARSE_SECONDS, history)
                && wereClocksRight(renewal, operation, history);
        return isTooLittle
                ? Violations.violation(
                        "time to live",
                        "lease %s with a TTL of %d s has only %d s left soon after a renewal"
                                .formatted(operation.invocation().key(), query.lease.ttl, query.left),
                        renewal,
                        operation)
                : null;
    }

    /** Whether no clock can have counted so many seconds from the start of a renewal to the end of an operation. */
    private static boolean isTooSoon(Operation end, Operation renewal, long seconds, History history) {
        long renewed = renewal.invocation().timeNanos();
        double shortest = seconds * NANOS_PER_SECOND / FASTEST_CLOCK;
        if (endOf(end) >= renewed + shortest) {
            return false;
        }
        long clockFaults = history.events().stream()
                .filter(LeaseChecker::isOfClock)
                .filter(event -> event.timeNanos() >= renewed && event.timeNanos() <= endOf(end))
                .count();
        return endOf(end) < renewed + shortest - clockFaults * LOST_PER_CLOCK_FAULT.toNanos();
    }

    /** Any member may answer, and a fault of its clock may have begun long ago. So each nemesis must have healed its own. */
    private static boolean wereClocksRight(Operation from, Operation to, History history) {
        long settled = from.invocation().timeNanos()
                - Duration.ofSeconds(COARSE_SECONDS).toNanos();
        return history.events().stream()
                .filter(event -> isOfClock(event) && event.timeNanos() <= endOf(to))
                .collect(Collectors.toMap(Event::function, event -> event, (earlier, later) -> later))
                .values()
                .stream()
                .allMatch(last -> last.timeNanos() < settled
                        && last.value() instanceof Map<?, ?> step
                        && "heal-clock all".equals(step.get("fault")));
    }

    private static boolean isOfClock(Event event) {
        return event.isNemesis()
                && (event.function().startsWith("clock-")
                        || (event.value() instanceof Map<?, ?> step
                                && String.valueOf(step.get("fault")).matches("(clock-|heal-clock ).*")));
    }

    private static Verdict.Invalid earlyEnd(End end, Lease lease) {
        var renewal = lease.lastRenewal == null ? end.operation : lease.lastRenewal;
        double seconds = (endOf(end.operation) - renewal.invocation().timeNanos()) / NANOS_PER_SECOND;
        return Violations.violation(
                "early",
                "lease %s with a TTL of %d s had already ended %.1f s after a renewal"
                        .formatted(end.lease, lease.ttl, seconds),
                renewal,
                end.operation);
    }
}
