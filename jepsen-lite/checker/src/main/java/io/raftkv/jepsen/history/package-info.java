/**
 * The history of a run, as Jepsen records it: {@link io.raftkv.jepsen.history.Event}s in the order in which they
 * happened, which form {@link io.raftkv.jepsen.history.Operation}s.
 */
package io.raftkv.jepsen.history;
