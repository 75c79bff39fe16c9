/**
 * The operations of the clients. Each {@link io.raftkv.jepsen.workload.Workload} chooses operations at random, performs
 * them on a {@link io.raftkv.jepsen.workload.Store}, and names the checker for the history. Workloads are the same in
 * the simulation and with real processes.
 *
 * <p>The two largest workloads draw their requests in classes named {@code ...Questions}. Those of {@code store} use
 * the methods of the store. Those of {@code auth} need tokens, so they use its {@link io.raftkv.jepsen.workload.Rpc},
 * as do {@code election} and the hand-overs of {@code lock}.
 */
package io.raftkv.jepsen.workload;
