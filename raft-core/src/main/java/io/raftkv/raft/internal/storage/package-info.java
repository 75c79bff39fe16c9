/** The log, the vote and the other files of a server. {@link io.raftkv.raft.storage} describes their formats. */
@Internal
package io.raftkv.raft.internal.storage;

import io.raftkv.common.Internal;
