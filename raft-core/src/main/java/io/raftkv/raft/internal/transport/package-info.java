/** The transport's codecs, connections and checks of peers. */
@Internal
package io.raftkv.raft.internal.transport;

import io.raftkv.common.Internal;
