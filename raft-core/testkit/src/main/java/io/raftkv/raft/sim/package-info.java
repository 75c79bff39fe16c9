/**
 * A simulated world for complete servers, with one thread, virtual time and one seed. Start at {@link
 * io.raftkv.raft.sim.SimulatedCluster}.
 *
 * <p>{@link io.raftkv.raft.sim.Simulation} provides time and randomness. {@link io.raftkv.raft.sim.SimulatedNetwork}
 * loses, delays and duplicates messages. {@link io.raftkv.raft.sim.SimulatedDisk} loses unforced data when the power
 * fails. {@link io.raftkv.raft.sim.SimulatedClock} is the clock of one server. {@link io.raftkv.raft.sim.internal.Guarantees}
 * checks the paper's Figure 3 after each event. The servers are the same {@link io.raftkv.raft.node.RaftNode}s that run
 * in production.
 *
 * <p>Faults are data. A {@link io.raftkv.raft.sim.FaultSchedule} is written by hand or created by {@link
 * io.raftkv.raft.sim.RandomFaults}, and {@link io.raftkv.raft.sim.FaultInjector} carries it out. A schedule that makes
 * a run fail can be shrunk to the faults that are needed for the failure.
 */
package io.raftkv.raft.sim;
