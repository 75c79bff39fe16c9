/** {@code kvctl snapshot}: saves one keyspace or the whole cluster. */
@Internal
package io.raftkv.client.ctl.backup;

import io.raftkv.common.Internal;
