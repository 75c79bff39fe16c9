/** Runs the loops of a node on real threads. Nothing here is about Raft. */
@Internal
package io.raftkv.raft.internal.node.loop;

import io.raftkv.common.Internal;
