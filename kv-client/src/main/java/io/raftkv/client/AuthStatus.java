package io.raftkv.client;

/**
 * Whether the cluster requires users.
 *
 * @param header the header of the member that answered
 * @param enabled whether each request needs a user with the permissions for it
 * @param revision increases with each change of a user or a role
 */
public record AuthStatus(Header header, boolean enabled, long revision) {}
