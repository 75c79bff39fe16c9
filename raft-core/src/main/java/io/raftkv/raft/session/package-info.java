/**
 * Commands that take effect exactly once, however often they are sent (P 8, D 6.3). {@link
 * io.raftkv.raft.session.ClientSessions} is the part in the state machine, and {@link io.raftkv.raft.session.Session} the
 * part of the client. {@code SessionFormat} has what they send each other.
 */
@NullMarked
package io.raftkv.raft.session;

import org.jspecify.annotations.NullMarked;
