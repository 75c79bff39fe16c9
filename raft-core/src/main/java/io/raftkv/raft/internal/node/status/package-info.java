/** Reports what the core does: the status, metrics, listeners and traces. Start at {@code StatusPublisher}. */
@Internal
package io.raftkv.raft.internal.node.status;

import io.raftkv.common.Internal;
