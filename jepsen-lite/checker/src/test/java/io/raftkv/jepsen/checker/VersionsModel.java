package io.raftkv.jepsen.checker;

import io.raftkv.jepsen.history.Operation;
import io.raftkv.jepsen.model.Action;
import io.raftkv.jepsen.model.Arguments;
import io.raftkv.jepsen.model.Model;
import io.raftkv.jepsen.model.MvccModel;
import io.raftkv.jepsen.model.MvccModel.Pair;
import io.raftkv.jepsen.model.MvccModel.Store;
import io.raftkv.jepsen.model.UnsuitableEventException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The {@link MvccModel} with all its revisions kept, from 1 on, so that {@code range-at} needs no knowledge of the rest
 * of the history.
 */
record VersionsModel() implements Model<List<Store>> {
    private static final MvccModel ONE_REVISION = new MvccModel();

    @Override
    public String name() {
        return "versions";
    }

    @Override
    public List<Store> initialState() {
        return List.of(ONE_REVISION.initialState());
    }

    @Override
    public boolean isPartitionedByKey() {
        return false;
    }

    @Override
    public Action<List<Store>> action(Operation operation) throws UnsuitableEventException {
        if (operation.invocation().function().equals("range-at")) {
            return stores -> isThere(operation, stores) ? stores : null;
        }
        Action<Store> action = ONE_REVISION.action(operation);
        return stores -> {
            Store after = action.apply(stores.getLast());
            if (after == null || after.equals(stores.getLast())) {
                return after == null ? null : stores;
            }
            var longer = new ArrayList<>(stores);
            longer.add(after);
            return longer;
        };
    }

    private static boolean isThere(Operation operation, List<Store> stores) {
        var arguments = new Arguments(operation);
        if (!arguments.isAnswered()) {
            return true;
        }
        if (!(arguments.asked() instanceof Long revision) || revision > stores.size()) {
            return false;
        }
        Map<String, Object> values = new HashMap<>();
        for (Map.Entry<String, Pair> pair :
                stores.get(Math.toIntExact(revision - 1)).pairs().entrySet()) {
            values.put(pair.getKey(), pair.getValue().value());
        }
        return Map.of("values", values).equals(arguments.answer());
    }
}
