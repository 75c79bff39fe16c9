package io.raftkv.jepsen.history;

import org.jspecify.annotations.Nullable;

/**
 * An operation of a client, from its invocation to its completion.
 *
 * @param invocation the event that began it
 * @param invokedAt place of the invocation in the history, from 0
 * @param completion the event that ended it; null if the history ends before
 * @param completedAt place of the completion in the history; {@link Long#MAX_VALUE} if it is unknown whether and when
 *     the operation took effect
 */
public record Operation(
        Event invocation, long invokedAt, @Nullable Event completion, long completedAt) {

    /** The outcome; {@link EventType#INFO} if the operation never completed. */
    public EventType outcome() {
        return completion == null ? EventType.INFO : completion.type();
    }
}
