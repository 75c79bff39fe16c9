/** The requests of this server's clients while they wait for a result. Start at {@code ClientRequests}. */
@Internal
package io.raftkv.raft.internal.node.request;

import io.raftkv.common.Internal;
