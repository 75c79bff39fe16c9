package io.raftkv.jepsen.checker.explain;

import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.history.Operation;
import io.raftkv.jepsen.model.Arguments;
import io.raftkv.jepsen.model.UnsuitableEventException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An operation that succeeded, with the event that says so. */
public record Answered(Operation operation, Event completion) {

    /** Those of a history, in the order of invocation. */
    public static List<Answered> in(History history) {
        var all = new ArrayList<Answered>();
        for (Operation operation : history.operations()) {
            Event completion = operation.completion();
            if (completion != null && completion.type() == EventType.OK) {
                all.add(new Answered(operation, completion));
            }
        }
        return all;
    }

    /** For each node, the last {@code final-read} that it answered. The key of such a read is the node's name. */
    public static Collection<Answered> finalReads(List<Answered> all) {
        var last = new LinkedHashMap<String, Answered>();
        all.stream().filter(read -> read.is("final-read")).forEach(read -> last.put(read.key(), read));
        return last.values();
    }

    public boolean is(String function) {
        return completion.function().equals(function);
    }

    /** The server that answered. */
    public String node() {
        return String.valueOf(completion.node());
    }

    public String key() {
        return String.valueOf(completion.key());
    }

    public @Nullable Object argument() {
        return operation.invocation().value();
    }

    public @Nullable Object answer() {
        return completion.value();
    }

    /** The answer, which must be of this type. */
    public <T> T answer(Class<T> type, String expected) throws UnsuitableEventException {
        if (!type.isInstance(answer())) {
            throw new Arguments(operation).wrongAnswer(expected);
        }
        return type.cast(answer());
    }
}
