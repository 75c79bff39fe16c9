package io.raftkv.jepsen.checker;

import io.raftkv.jepsen.checker.explain.Answered;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.history.Operation;
import java.util.HashMap;
import org.jspecify.annotations.Nullable;

/** Checks that no two operations have the same answer. */
public final class UniqueIdsChecker implements Checker {

    @Override
    public String name() {
        return "unique ids";
    }

    @Override
    public Verdict check(History history) {
        var first = new HashMap<@Nullable Object, Operation>();
        for (Answered generated : Answered.in(history)) {
            Operation earlier = first.putIfAbsent(generated.answer(), generated.operation());
            if (earlier != null) {
                return Violations.violation("duplicate", "an id was generated twice", earlier, generated.operation());
            }
        }
        return first.isEmpty()
                ? new Verdict.Unknown("no id was generated")
                : new Verdict.Valid(first.size() + " ids are all different");
    }
}
