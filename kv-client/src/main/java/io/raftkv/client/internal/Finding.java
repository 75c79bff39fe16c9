package io.raftkv.client.internal;

/**
 * One result of a diagnosis. The texts may quote servers and users, so escape them when you print them.
 *
 * @param problem its kind
 * @param cause what is wrong, and where
 * @param remedy what to do; may be empty for a note
 */
public record Finding(Problem problem, String cause, String remedy) {}
