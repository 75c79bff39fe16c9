package io.raftkv.jepsen.checker;

import io.raftkv.jepsen.checker.txn.ObservedTransaction;
import io.raftkv.jepsen.checker.txn.ObservedTransaction.Append;
import io.raftkv.jepsen.checker.txn.ObservedTransaction.Read;
import io.raftkv.jepsen.history.Operation;
import io.raftkv.jepsen.model.Action;
import io.raftkv.jepsen.model.Model;
import io.raftkv.jepsen.model.UnsuitableEventException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Lists that transactions append to and read, one transaction after the other. */
record ListsModel() implements Model<Map<String, List<Object>>> {

    @Override
    public String name() {
        return "lists";
    }

    @Override
    public Map<String, List<Object>> initialState() {
        return Map.of();
    }

    @Override
    public boolean isPartitionedByKey() {
        return false;
    }

    @Override
    public Action<Map<String, List<Object>>> action(Operation operation) throws UnsuitableEventException {
        ObservedTransaction transaction = ObservedTransaction.of(operation, false);
        return before -> {
            var lists = new TreeMap<>(before);
            for (ObservedTransaction.Step step : transaction.steps()) {
                List<Object> list = lists.getOrDefault(step.key(), List.of());
                switch (step) {
                    case Append append -> {
                        var longer = new ArrayList<>(list);
                        longer.add(append.value());
                        lists.put(append.key(), longer);
                    }
                    case Read read -> {
                        if (!read.values().equals(list)) {
                            return null;
                        }
                    }
                }
            }
            return lists;
        };
    }
}
