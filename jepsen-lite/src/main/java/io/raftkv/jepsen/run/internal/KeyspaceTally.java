package io.raftkv.jepsen.run.internal;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.TestResult.Finding;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What the servers have completed in runs of the workload {@code keyspaces}, according to their catalog.
 *
 * @param moves replicas that had a vote, were not lost, and have left their keyspace
 * @param movesOnRequest those of the moves that an operator has asked for
 * @param movesDuringFaults those of the moves that were complete before everything was healed
 * @param drains how often a drained machine has given up its last replica
 * @param lostMachines machines that were lost or removed, and that the catalog has forgotten
 * @param lostReplicas replicas that were lost on a machine that stayed, and have left their keyspace
 */
public record KeyspaceTally(
        long moves, long movesOnRequest, long movesDuringFaults, long drains, long lostMachines, long lostReplicas) {

    /** Nothing was completed. */
    public static final KeyspaceTally NONE = new KeyspaceTally(0, 0, 0, 0, 0, 0);

    private static final String CHECK = "completed";

    /** The tally among the findings of a run; empty for other workloads. */
    public static Optional<KeyspaceTally> of(TestResult result) {
        return result.findings().stream()
                .filter(finding -> finding.check().equals(CHECK))
                .findFirst()
                .map(finding -> Pattern.compile("\\d+")
                        .matcher(finding.verdict().explanation())
                        .results()
                        .mapToLong(number -> Long.parseLong(number.group()))
                        .toArray())
                .map(counts -> new KeyspaceTally(counts[0], counts[1], counts[2], counts[3], counts[4], counts[5]));
    }

    /** The sum of both. */
    public KeyspaceTally plus(KeyspaceTally other) {
        return new KeyspaceTally(
                moves + other.moves,
                movesOnRequest + other.movesOnRequest,
                movesDuringFaults + other.movesDuringFaults,
                drains + other.drains,
                lostMachines + other.lostMachines,
                lostReplicas + other.lostReplicas);
    }

    /** The line for the report of a run. It judges nothing, so it is always good. */
    public Finding finding() {
        return new Finding(CHECK, new Verdict.Valid(toString()));
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "moves: %d (%d on request, %d during faults), drains: %d, lost machines: %d, lost replicas: %d",
                moves,
                movesOnRequest,
                movesDuringFaults,
                drains,
                lostMachines,
                lostReplicas);
    }
}
