package io.raftkv.jepsen.checker;

import io.raftkv.jepsen.checker.explain.Answered;
import io.raftkv.jepsen.history.History;
import java.util.Objects;

/** Checks that the answer to each operation is its argument. */
public final class EchoChecker implements Checker {

    @Override
    public String name() {
        return "echo";
    }

    @Override
    public Verdict check(History history) {
        var answered = Answered.in(history);
        for (Answered echo : answered) {
            if (!Objects.equals(echo.argument(), echo.answer())) {
                return Violations.violation("changed", "something else came back", echo.operation());
            }
        }
        return answered.isEmpty()
                ? new Verdict.Unknown("nothing came back")
                : new Verdict.Valid(answered.size() + " values came back unchanged");
    }
}
