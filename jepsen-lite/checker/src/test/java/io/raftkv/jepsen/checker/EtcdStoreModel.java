package io.raftkv.jepsen.checker;

import io.raftkv.jepsen.history.Operation;
import io.raftkv.jepsen.model.Action;
import io.raftkv.jepsen.model.Arguments;
import io.raftkv.jepsen.model.EtcdMessage;
import io.raftkv.jepsen.model.EtcdStore;
import io.raftkv.jepsen.model.Model;
import io.raftkv.jepsen.model.UnsuitableEventException;
import java.util.HashMap;

/** What each request does to an {@link EtcdStore}, for a checker that tries all orders. */
record EtcdStoreModel() implements Model<EtcdStore> {

    @Override
    public String name() {
        return "etcd";
    }

    @Override
    public EtcdStore initialState() {
        return EtcdStore.EMPTY;
    }

    @Override
    public boolean isPartitionedByKey() {
        return false;
    }

    @Override
    public Action<EtcdStore> action(Operation operation) throws UnsuitableEventException {
        var arguments = new Arguments(operation);
        var request = new EtcdMessage(arguments.map());
        return store -> {
            var result = store.execute(arguments.function(), request);
            var answer = new HashMap<Object, Object>(result.answer());
            answer.put("revision", result.store().revision());
            return !arguments.isAnswered() || answer.equals(arguments.answer()) ? result.store() : null;
        };
    }
}
