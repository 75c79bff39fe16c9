package io.raftkv.jepsen.checker;

import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.history.Operation;
import io.raftkv.jepsen.model.SetModel;
import io.raftkv.jepsen.model.UnsuitableEventException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks that sets are linearizable, as {@link SetModel} defines them. The verdict is that of
 * {@link LinearizabilityChecker}, but says which elements are wrong if each is added only once and none is removed, and
 * is unknown if no read was answered or no addition acknowledged.
 */
public final class SetChecker implements Checker {

    @Override
    public String name() {
        return "set";
    }

    @Override
    public Verdict check(History history) throws UnsuitableEventException {
        Map<@Nullable String, List<Operation>> byKey = new LinkedHashMap<>();
        for (Operation operation : history.operations()) {
            byKey.computeIfAbsent(operation.invocation().key(), absent -> new ArrayList<>())
                    .add(operation);
        }
        int additions = 0;
        int acknowledged = 0;
        int reads = 0;
        for (List<Operation> operations : byKey.values()) {
            if (!GrowingSet.isOne(operations)) {
                return new LinearizabilityChecker(new SetModel(), Limits.usual()).check(history);
            }
            var set = new GrowingSet(operations);
            GrowingSet.Violation violation = set.violation();
            if (violation != null) {
                return violation.verdict();
            }
            additions += set.additions();
            acknowledged += set.acknowledged();
            reads += set.reads();
        }
        if (reads == 0 || acknowledged == 0) {
            return new Verdict.Unknown(
                    reads == 0 ? "no read was answered" : "none of " + additions + " additions was acknowledged");
        }
        return new Verdict.Valid(acknowledged + " of " + additions + " additions were acknowledged; " + reads
                + " reads lost none of them");
    }
}
