package io.raftkv.jepsen.node.internal;

import io.raftkv.jepsen.checker.Checker;
import io.raftkv.jepsen.checker.Limits;
import io.raftkv.jepsen.checker.LinearizabilityChecker;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.history.Operation;
import io.raftkv.jepsen.model.Action;
import io.raftkv.jepsen.model.Arguments;
import io.raftkv.jepsen.model.CasRegisterModel;
import io.raftkv.jepsen.model.Model;
import io.raftkv.jepsen.model.Register;
import io.raftkv.jepsen.model.UnsuitableEventException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Checks that registers are linearizable, including what errors claim: 20 that the key is missing, and 22 that it does not
 * have the value that a {@code cas} expects. Such an error is a read.
 */
final class LinKvChecker implements Checker, Model<Register> {
    private final Model<Register> registers = new CasRegisterModel();

    @Override
    public String name() {
        return new LinearizabilityChecker(registers, Limits.usual()).name();
    }

    @Override
    public Verdict check(History history) throws UnsuitableEventException {
        Verdict ofSuccesses = new LinearizabilityChecker(registers, Limits.usual()).check(history);
        if (!(ofSuccesses instanceof Verdict.Valid)) {
            return ofSuccesses;
        }
        var withRefusals = new History(
                history.events().stream().map(LinKvChecker::asAnswer).toList());
        Verdict ofAll = new LinearizabilityChecker(this, Limits.usual()).check(withRefusals);
        return ofAll instanceof Verdict.Valid ? ofSuccesses : ofAll;
    }

    /** Turns an error that says something about the key into an answer, because the search skips failed operations. */
    private static Event asAnswer(Event event) {
        return isRefusal(event)
                ? new Event(
                        event.timeNanos(),
                        event.process(),
                        EventType.OK,
                        event.function(),
                        event.key(),
                        event.error(),
                        null)
                : event;
    }

    /** Whether the event is the refusal of a {@code cas} or a {@code write} because of what its key holds. */
    static boolean isRefusal(Event event) {
        return event.type() == EventType.FAIL && isRefusal(event.function(), event.error());
    }

    private static boolean isRefusal(String function, @Nullable Object error) {
        return error instanceof String text
                && switch (function) {
                    case "cas" -> text.matches("error 2[02](:.*)?");
                    case "write" -> text.matches("error 20(:.*)?");
                    default -> false;
                };
    }

    @Override
    public Register initialState() {
        return registers.initialState();
    }

    @Override
    public Action<Register> action(Operation operation) throws UnsuitableEventException {
        var arguments = new Arguments(operation);
        if (!isRefusal(arguments.function(), arguments.answer())) {
            return registers.action(operation);
        }
        return String.valueOf(arguments.answer()).startsWith("error 20")
                ? new Refusal(true, null)
                : new Refusal(false, arguments.list(2).getFirst());
    }

    private record Refusal(boolean saysMissing, @Nullable Object expected) implements Action<Register> {
        @Override
        public @Nullable Register apply(Register state) {
            return (saysMissing ? state.value() == null : !Objects.equals(state.value(), expected)) ? state : null;
        }

        @Override
        public boolean isReadOnly() {
            return true;
        }
    }
}
