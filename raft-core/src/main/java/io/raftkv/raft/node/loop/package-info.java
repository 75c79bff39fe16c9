/** Runs the loops of a node on real threads. Nothing here is about Raft. */
@Internal
package io.raftkv.raft.node.loop;

import io.raftkv.common.Internal;
