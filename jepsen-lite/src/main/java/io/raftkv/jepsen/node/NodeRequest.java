package io.raftkv.jepsen.node;

import io.raftkv.jepsen.workload.Invocation;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An operation of a client: how the history records it, and what is sent.
 *
 * @param result reads the operation's result from a successful response; throws {@link IllegalArgumentException} if that is
 *     malformed
 */
record NodeRequest(
        String function,
        @Nullable String key,
        @Nullable Object value,
        Body body,
        Function<Body, @Nullable Object> result)
        implements Invocation {

    /** An operation whose response says only that it succeeded. */
    static NodeRequest of(String function, @Nullable String key, @Nullable Object value, Body body) {
        return new NodeRequest(function, key, value, body, answer -> value);
    }
}
