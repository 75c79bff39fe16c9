package io.raftkv.jepsen.checker;

import io.raftkv.jepsen.checker.explain.Explanations;
import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.history.Operation;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Finds the acknowledged write that an impossible read of a register contradicts. */
final class StaleRead {

    private StaleRead() {}

    /** Adds that write to a violation, if {@code blocked} is a read that returned an earlier value or none. */
    static Verdict.Invalid explain(Verdict.Invalid violation, Operation blocked, History history) {
        Event read = blocked.completion();
        if (read == null || !read.function().equals("read")) {
            return violation;
        }
        var writes = history.operations().stream()
                .filter(each -> Objects.equals(
                                each.invocation().key(), blocked.invocation().key())
                        && each.invokedAt() < blocked.invokedAt()
                        && each.outcome() != EventType.FAIL
                        && written(each) != null)
                .toList();
        boolean isOld =
                read.value() == null || writes.stream().anyMatch(each -> Objects.equals(written(each), read.value()));
        return writes.reversed().stream()
                .filter(each -> each.completedAt() < blocked.invokedAt())
                .findFirst()
                .filter(latest -> isOld && !Objects.equals(written(latest), read.value()))
                .map(latest -> new Verdict.Invalid(
                        violation.explanation() + "\n  stale read: it contradicts the acknowledged write of "
                                + Explanations.of(latest),
                        violation.kinds(),
                        Explanations.events(List.of(latest, blocked))))
                .orElse(violation);
    }

    /** Null for a read. */
    private static @Nullable Object written(Operation operation) {
        Event asked = operation.invocation();
        return switch (asked.function()) {
            case "write" -> asked.value();
            case "cas" -> asked.value() instanceof List<?> pair ? pair.getLast() : null;
            default -> null;
        };
    }
}
