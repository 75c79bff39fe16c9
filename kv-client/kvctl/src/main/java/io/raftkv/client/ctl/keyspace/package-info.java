/** {@code kvctl keyspace}: adds, moves, restores and recovers keyspaces. */
@Internal
package io.raftkv.client.ctl.keyspace;

import io.raftkv.common.Internal;
