/**
 * Walks through everything that a few servers can do within a bound, on the real core. It checks what must never happen
 * in every state, and what must finally happen after it.
 *
 * <p>What a server does depends only on what has happened to it. So {@link io.raftkv.jepsen.explore.LocalStates} asks
 * the core once for each state of one server and each event, and {@link io.raftkv.jepsen.explore.StateSpace} combines
 * the answers. {@link io.raftkv.jepsen.explore.Choices} lists what can happen besides messages and elections, and {@link
 * io.raftkv.jepsen.explore.ModelClock} says what time means, with and without leases.
 *
 * <p>{@link io.raftkv.jepsen.explore.SafetyInvariants} checks what must never happen. {@link
 * io.raftkv.jepsen.explore.FairRun} takes the servers of a state, ends the faults, and checks what must finally happen.
 */
package io.raftkv.jepsen.explore;
