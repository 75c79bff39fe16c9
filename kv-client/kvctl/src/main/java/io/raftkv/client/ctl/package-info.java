/**
 * The {@code kvctl} command, which reads and writes keys and manages members from a terminal. Where {@code etcdctl} has
 * the same command, arguments and output are the same, so that scripts keep working.
 */
@Internal
package io.raftkv.client.ctl;

import io.raftkv.common.Internal;
