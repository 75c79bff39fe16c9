/** A node's parts that the library's other packages share. */
@Internal
package io.raftkv.raft.internal.node;

import io.raftkv.common.Internal;
