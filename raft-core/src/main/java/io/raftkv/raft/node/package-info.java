/**
 * A complete server of a Raft cluster, for programs that embed one. Start at {@link io.raftkv.raft.node.RaftNode}.
 *
 * <p>This package has the public types. The work is done below {@code internal.node}: in {@code pipeline} (the loops below),
 * {@code request} (what clients wait for), {@code interceptor} (what changes the core's messages), {@code snapshot}, {@code status} and {@code loop} (threads).
 *
 * <p>A request passes through three loops. The {@code ConsensusLoop} owns the core, the {@code LogWriter} the disk, and
 * the {@code Applier} the state machine. Each loop handles all queued work as one batch, and they communicate through
 * queues. A fourth loop, the {@code SnapshotLoop}, does the slow work: making the state durable, and transferring
 * snapshots. Each loop has its own thread. When the consensus loop is asleep, the thread that delivers a message, a
 * disk result or a request runs the loop's turn itself. This avoids waking another thread ({@code Loop.takeTurn}).
 *
 * <p>An embedder implements a {@link io.raftkv.raft.node.StateMachine}, or the {@code State} of an {@link
 * io.raftkv.raft.node.InMemoryStateMachine}, or an {@link io.raftkv.raft.node.OnDiskState},
 * and chooses an {@link io.raftkv.raft.node.Environment}: {@link
 * io.raftkv.raft.node.SystemEnvironment} or a simulated one.
 *
 * <p>A node may share its process with other groups. {@code Hosting} then chooses another {@code LogFsync} and
 * {@code Pacing}; a first reading can skip their implementations except for {@code DirectFsync}.
 *
 * <p>To observe the algorithm step by step, give the environment a {@link io.raftkv.raft.node.StepObserver}.
 */
package io.raftkv.raft.node;
