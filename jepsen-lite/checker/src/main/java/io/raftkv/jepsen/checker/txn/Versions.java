package io.raftkv.jepsen.checker.txn;

import java.util.List;
import java.util.Set;

/** What the reads of transactions tell about the order of each key's values. */
public interface Versions {

    /** How many transactions took effect. */
    int committed();

    /** The anomalies that can be found without searching for cycles. */
    Set<Anomaly> anomalies();

    /** Adds the order of transactions that follows from the reads. */
    void addDependencies(DependencyGraph graph);

    /** The writes of which the dependencies may not tell the order. */
    List<VersionOrderSearch.Write> unordered();
}
