/**
 * The parts of the library put together, for a replicated service: {@link io.raftkv.raft.service.RaftServer} starts a
 * node with its disk, network and sessions, and {@link io.raftkv.raft.service.RaftClient} uses it from another process.
 * {@code client.proto} defines the protocol between them.
 */
@NullMarked
package io.raftkv.raft.service;

import org.jspecify.annotations.NullMarked;
