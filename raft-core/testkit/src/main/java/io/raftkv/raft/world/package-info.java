/**
 * A cluster made of plain values. Its servers are nothing but the core. Network, disks and clock are collections and
 * numbers that a caller changes, one small action at a time. Start at {@link io.raftkv.raft.world.World}.
 *
 * <p>The same actions always lead to the same state, on every machine, so a run is a list of actions, and going back
 * means replaying the beginning of that list. A {@link io.raftkv.raft.world.Script} describes a run in words. For whole servers, with their threads, files and connections, see {@code
 * io.raftkv.raft.sim}.
 */
package io.raftkv.raft.world;
