/**
 * Users, roles, and the checks of their permissions.
 *
 * <p>They are part of the replicated state, like keys: log entries change them, and snapshots contain them. An {@link
 * io.raftkv.server.permissions.AuthState} is this state at one time. Every log entry carries its {@link
 * io.raftkv.server.permissions.Caller} and is checked when it is applied, against the state at that log index, so all members
 * decide alike. A read is checked against the state that it reads.
 *
 * <p>{@link io.raftkv.server.permissions.Access} walks the request that is about to be executed, including nested transactions,
 * previous values, and the keys of leases. It uses the same {@link io.raftkv.server.mvcc.Interval} as the execution.
 */
package io.raftkv.server.permissions;
