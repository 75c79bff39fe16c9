/**
 * Charges the calls of clients to the {@link io.raftkv.server.budget.MemoryBudget}, and holds them back by flow control
 * when memory is short. The same classes serve gRPC with either implementation of HTTP/2, JSON, and forwarded calls.
 *
 * <p>Reading order: {@link io.raftkv.server.api.flow.ChargedCall}, the first to see a call; {@link
 * io.raftkv.server.api.flow.RequestGate} for its requests; {@link io.raftkv.server.api.flow.ResponseMemory} for its
 * responses; {@link io.raftkv.server.api.flow.ChargedConnection} for the socket and the frames.
 */
package io.raftkv.server.api.flow;
