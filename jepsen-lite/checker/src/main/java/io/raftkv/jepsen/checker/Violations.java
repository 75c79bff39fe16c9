package io.raftkv.jepsen.checker;

import io.raftkv.jepsen.checker.explain.Explanations;
import io.raftkv.jepsen.history.Operation;
import java.util.List;
import java.util.Set;

/** Creates the verdicts of checkers that have found a violation. */
final class Violations {
    private Violations() {}

    /** A violation of one kind, with the operations that prove it. */
    static Verdict.Invalid violation(String kind, String what, Operation... operations) {
        var text = new StringBuilder(what);
        for (Operation operation : operations) {
            text.append("\n  ").append(Explanations.of(operation));
        }
        return new Verdict.Invalid(text.toString(), Set.of(kind), Explanations.events(List.of(operations)));
    }
}
