package io.raftkv.jepsen.node.internal;

import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.workload.Attempt;
import io.raftkv.jepsen.workload.Invocation;
import io.raftkv.jepsen.workload.internal.NotDoneException;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An operation of a client: how the history records it, and what is sent.
 *
 * @param result reads the operation's result from a successful response; throws {@link IllegalArgumentException} if that is
 *     malformed
 */
public record NodeRequest(
        String function,
        @Nullable String key,
        @Nullable Object value,
        Body body,
        Function<Body, @Nullable Object> result)
        implements Invocation {

    /** The errors that say that a request had no effect. */
    private static final Set<Long> DEFINITE = Set.of(1L, 10L, 11L, 12L, 14L, 20L, 21L, 22L, 30L);

    private static final long KEY_DOES_NOT_EXIST = 20;

    /** What a response says; exactly one of the two is null. */
    public record Reply(
            Attempt.@Nullable Answer answer, @Nullable Exception failure) {}

    /** An operation whose response says only that it succeeded. */
    public static NodeRequest of(String function, @Nullable String key, @Nullable Object value, Body body) {
        return new NodeRequest(function, key, value, body, answer -> value);
    }

    /** Whether an operation changes the data of the servers. The offsets that consumers commit do not count as data. */
    public static boolean writes(String function, @Nullable Object value) {
        if (function.equals("txn") && value instanceof List<?> steps) {
            return steps.stream().anyMatch(step -> step instanceof List<?> parts && !"r".equals(parts.getFirst()));
        }
        return !function.endsWith("read") && !function.endsWith("poll") && !function.endsWith("offsets");
    }

    /** Whether a client has ever been told that a write has succeeded. */
    public static boolean hasWritten(History history) {
        return history.events().stream()
                .anyMatch(event ->
                        event.type() == EventType.OK && !event.isNemesis() && writes(event.function(), event.value()));
    }

    /** The same, or whether no client has even asked for one. */
    public static boolean hasWrittenIfAsked(History history) {
        return hasWritten(history)
                || history.events().stream()
                        .noneMatch(event -> !event.isNemesis() && writes(event.function(), event.value()));
    }

    /**
     * Reads a response to this request.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    public Reply replyOf(Body response) {
        String success = body.text("type") + "_ok";
        if (response.is(success)) {
            return new Reply(new Attempt.Answer(result.apply(response)), null);
        }
        if (!response.is("error")) {
            throw response.wrong("type", "\"" + success + "\" or \"error\"");
        }
        long code = response.number("code");
        if (code == KEY_DOES_NOT_EXIST && body.fields().containsKey("key") && success.equals("read_ok")) {
            return new Reply(new Attempt.Answer(null), null);
        }
        String text = "error " + code
                + (response.fields().get("text") instanceof String t ? ": " + ProtocolViolation.quote(t) : "");
        return new Reply(null, DEFINITE.contains(code) ? new NotDoneException(text) : new IOException(text));
    }
}
