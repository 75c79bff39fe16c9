/** The commands for keys, watches, leases and locks. */
@Internal
package io.raftkv.client.ctl.kv;

import io.raftkv.common.Internal;
