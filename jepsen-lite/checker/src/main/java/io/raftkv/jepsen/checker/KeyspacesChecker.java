package io.raftkv.jepsen.checker;

import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.history.Operation;
import io.raftkv.jepsen.model.CasRegisterModel;
import io.raftkv.jepsen.model.UnsuitableEventException;
import java.util.List;
import java.util.Set;

/**
 * Checks registers in several keyspaces: no read returns a value that was written to another keyspace, and each
 * register is linearizable, as {@link CasRegisterModel} defines it. Keys and values are texts that begin with the name
 * of their keyspace and a slash.
 */
public final class KeyspacesChecker implements Checker {

    /** The keyspace of a key or a value: the text before its first slash, or all of it. */
    public static String keyspaceOf(String text) {
        return text.split("/", 2)[0];
    }

    @Override
    public String name() {
        return "separate and linearizable keyspaces";
    }

    @Override
    public Verdict check(History history) throws UnsuitableEventException {
        for (Operation operation : history.operations()) {
            String key = operation.invocation().key();
            Event end = operation.completion();
            if (key != null
                    && end != null
                    && end.value() instanceof String value
                    && !keyspaceOf(value).equals(keyspaceOf(key))) {
                return new Verdict.Invalid(
                        "process " + end.process() + " found " + value + " in " + key
                                + ", but that value was written to keyspace " + keyspaceOf(value),
                        Set.of("value of another keyspace"),
                        List.of(Math.toIntExact(operation.invokedAt()), Math.toIntExact(operation.completedAt())));
            }
        }
        return new LinearizabilityChecker(new CasRegisterModel(), Limits.usual()).check(history);
    }
}
