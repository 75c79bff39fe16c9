/** Everything below this package is public only for the other parts of raft-kv, and any release may change it. */
@Internal
package io.raftkv.raft.internal;

import io.raftkv.common.Internal;
