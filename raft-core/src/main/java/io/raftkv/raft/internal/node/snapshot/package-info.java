/** Takes, sends and receives snapshots (P 7). Start at {@code SnapshotLoop}. */
@Internal
package io.raftkv.raft.internal.node.snapshot;

import io.raftkv.common.Internal;
