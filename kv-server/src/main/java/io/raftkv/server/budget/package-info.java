/**
 * The memory that a server holds for its clients. There is one {@link io.raftkv.server.budget.MemoryBudget} for the server,
 * an {@link io.raftkv.server.budget.MemoryAccount} for each connection, and a {@link io.raftkv.server.budget.Charge} for each
 * call. This package only counts and decides; {@code api.flow} connects it to the calls.
 *
 * <p>A request is charged twice, because it also becomes a log entry, and a response in JSON three times. A compressed
 * request is charged at its largest possible size until it is parsed. The budget does not cover the buffers of
 * connections, registered watches, or the message or piece of history that each thread is working on.
 */
package io.raftkv.server.budget;
