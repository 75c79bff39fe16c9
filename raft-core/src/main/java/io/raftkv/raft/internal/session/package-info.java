/** Retries and the backlog of a session. */
@Internal
package io.raftkv.raft.internal.session;

import io.raftkv.common.Internal;
