package io.raftkv.jepsen.checker;

import io.raftkv.jepsen.checker.txn.ObservedTransaction;
import io.raftkv.jepsen.checker.txn.ObservedTransaction.Append;
import io.raftkv.jepsen.checker.txn.ObservedTransaction.Read;
import io.raftkv.jepsen.checker.txn.ObservedTransaction.Step;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.history.Operation;
import io.raftkv.jepsen.model.UnsuitableEventException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;

/**
 * Defines the consistency models of transactions without a graph, by trying every order of commits. An order has all
 * acknowledged transactions, any of those with an unknown outcome, and none that failed.
 */
final class AllCommitOrders {
    private final ConsistencyModel model;
    private final boolean isOfRegisters;
    private final List<ObservedTransaction> all = new ArrayList<>();

    private AllCommitOrders(ConsistencyModel model, boolean isOfRegisters) {
        this.model = model;
        this.isOfRegisters = isOfRegisters;
    }

    static boolean isPossible(History history, ConsistencyModel model, boolean isOfRegisters)
            throws UnsuitableEventException {
        var orders = new AllCommitOrders(model, isOfRegisters);
        for (Operation operation : history.operations()) {
            orders.all.add(ObservedTransaction.of(operation, isOfRegisters));
        }
        return orders.canFollow(
                List.of(), orders.all.stream().filter(txn -> !txn.isFailed()).toList());
    }

    private boolean canFollow(List<ObservedTransaction> order, List<ObservedTransaction> left) {
        if (left.stream().noneMatch(ObservedTransaction::isAcknowledged)) {
            return model != ConsistencyModel.READ_UNCOMMITTED
                    || order.stream().allMatch(txn -> allReads(txn, (read, own) -> isDirtyRead(read, own, order)));
        }
        for (ObservedTransaction next : left) {
            if (canCommit(next, order, left)) {
                var longer = new ArrayList<>(order);
                longer.add(next);
                var rest = new ArrayList<>(left);
                rest.remove(next);
                if (canFollow(longer, rest)) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean canCommit(
            ObservedTransaction txn, List<ObservedTransaction> order, List<ObservedTransaction> left) {
        List<List<ObservedTransaction>> snapshots = IntStream.rangeClosed(0, order.size())
                .mapToObj(size -> order.subList(0, size))
                .toList();
        return switch (model) {
            case READ_UNCOMMITTED -> true;
            // Each read has its own snapshot. A write is applied to the latest one.
            case READ_COMMITTED ->
                allReads(
                        txn,
                        (read, own) -> own.isEmpty()
                                ? snapshots.stream().anyMatch(snapshot -> shows(read, own, snapshot))
                                : shows(read, own, order));
            // All reads have one snapshot, and nobody has written the transaction's keys since.
            case SNAPSHOT_ISOLATION ->
                snapshots.stream()
                        .anyMatch(snapshot -> allReads(txn, (read, own) -> shows(read, own, snapshot))
                                && txn.steps().stream()
                                        .filter(Append.class::isInstance)
                                        .allMatch(write ->
                                                writes(write.key(), snapshot).equals(writes(write.key(), order))));
            case REPEATABLE_READ, SERIALIZABLE -> allReads(txn, (read, own) -> shows(read, own, order));
            case STRICT_SERIALIZABLE ->
                allReads(txn, (read, own) -> shows(read, own, order))
                        && left.stream()
                                .allMatch(other -> other.operation().completedAt()
                                        > txn.operation().invokedAt());
            case SEQUENTIAL -> throw new IllegalArgumentException("not a model of transactions");
        };
    }

    /** Tests each read, with what its transaction has written to the key before. */
    private static boolean allReads(ObservedTransaction txn, BiPredicate<Read, List<Object>> test) {
        var before = new ArrayList<Step>();
        for (Step step : txn.steps()) {
            if (step instanceof Read read
                    && !test.test(read, new ObservedTransaction(txn.operation(), before).appendsTo(read.key()))) {
                return false;
            }
            before.add(step);
        }
        return true;
    }

    private boolean shows(Read read, List<Object> own, List<ObservedTransaction> snapshot) {
        var values = new ArrayList<>(writes(read.key(), snapshot));
        values.addAll(own);
        return read.values().equals(isOfRegisters && !values.isEmpty() ? List.of(values.getLast()) : values);
    }

    /**
     * A read may show any values that were sent, each once. But those that commit are in the order of their commits, and a
     * transaction's own writes are there, or in a register something later.
     */
    private boolean isDirtyRead(Read read, List<Object> own, List<ObservedTransaction> order) {
        List<?> values = read.values();
        List<Object> committed = writes(read.key(), order);
        if (!writes(read.key(), all).containsAll(values) || new HashSet<>(values).size() < values.size()) {
            return false;
        } else if (isOfRegisters) {
            return own.isEmpty()
                    || (!values.isEmpty()
                            && !committed
                                    .subList(0, committed.indexOf(own.getLast()))
                                    .contains(values.getFirst()));
        }
        return values.containsAll(own)
                && values.stream()
                        .filter(committed::contains)
                        .toList()
                        .equals(committed.stream().filter(values::contains).toList());
    }

    private static List<Object> writes(String key, List<ObservedTransaction> transactions) {
        return transactions.stream().flatMap(txn -> txn.appendsTo(key).stream()).toList();
    }
}
