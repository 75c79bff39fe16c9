/**
 * Many Raft groups in one process. Start at {@link io.raftkv.raft.host.RaftHost}. Each replica is an ordinary {@link
 * io.raftkv.raft.node.RaftNode}, whose environment shares three things with the others:
 *
 * <ul>
 *   <li>connections: a {@code ReplicaHandle} is the transport of one replica, and addresses its messages to hosts;
 *   <li>fsyncs: {@code GroupCommit} writes the new entries of all replicas to one journal;
 *   <li>heartbeats: {@code Heartbeats} sends one to each host, which stands in for those of all idle groups.
 * </ul>
 *
 * <p>With {@link io.raftkv.raft.node.SystemEnvironment#withSharedThreads} they also share threads.
 */
package io.raftkv.raft.host;
