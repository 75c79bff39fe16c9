/**
 * The memory that a server holds for its clients. There is one {@link io.raftkv.server.budget.MemoryBudget} for the server,
 * an {@link io.raftkv.server.budget.MemoryAccount} for each connection, and a {@link io.raftkv.server.budget.Charge} for each
 * call. This package only counts and decides; {@code api.flow} connects it to the calls.
 */
package io.raftkv.server.budget;
