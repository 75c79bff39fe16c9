package io.raftkv.jepsen.checker.txn;

import io.raftkv.jepsen.history.Operation;
import java.util.List;

/**
 * An anomaly among transactions.
 *
 * @param name its name in the literature, such as {@code G1a}
 * @param text describes this instance
 * @param operations the transactions that prove it
 */
public record Anomaly(String name, String text, List<Operation> operations) {}
