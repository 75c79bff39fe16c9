package io.raftkv.jepsen.checker.txn;

import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/** The everyday names of anomalies, which reports give beside Adya's. */
public final class AnomalyNames {

    private AnomalyNames() {}

    /** For an anomaly of one read: the name after a space and in parentheses, or nothing if Adya has no number for it. */
    public static String ofRead(String anomaly) {
        return switch (anomaly) {
            case "G1a" -> " (aborted read)";
            case "G1b" -> " (intermediate read)";
            default -> "";
        };
    }

    public static String ofCycle(List<Dependency> cycle, List<ObservedTransaction> transactions) {
        List<Dependency.Kind> kinds = cycle.stream().map(Dependency::kind).toList();
        int missedWrites = Collections.frequency(kinds, Dependency.Kind.RW);
        if (kinds.contains(Dependency.Kind.REALTIME)) {
            return missedWrites > 0 ? "stale read" : "against the order of real time";
        } else if (missedWrites == 0) {
            return kinds.contains(Dependency.Kind.WR) ? "circular information flow" : "dirty write";
        } else if (cycle.stream()
                .anyMatch(edge -> edge.kind() == Dependency.Kind.RW
                        && losesUpdate(transactions.get(edge.from()), transactions.get(edge.to())))) {
            return "lost update";
        } else if (missedWrites == 1) {
            return "read skew";
        }
        boolean areAdjacent = IntStream.range(0, kinds.size())
                .anyMatch(at -> kinds.get(at) == Dependency.Kind.RW
                        && kinds.get((at + 1) % kinds.size()) == Dependency.Kind.RW);
        return areAdjacent ? "write skew" : "long fork";
    }

    /** Whether both write a key that the reader has read without the other's write. */
    private static boolean losesUpdate(ObservedTransaction reader, ObservedTransaction other) {
        return reader.steps().stream()
                .anyMatch(step -> step instanceof ObservedTransaction.Read(var key, var values)
                        && !reader.appendsTo(key).isEmpty()
                        && !other.appendsTo(key).isEmpty()
                        && Collections.disjoint(values, other.appendsTo(key))
                        && Collections.disjoint(values, reader.appendsTo(key)));
    }
}
