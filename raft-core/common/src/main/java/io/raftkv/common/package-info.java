/**
 * What the library, the client and the server share. The library and the client may not depend on each other, so this
 * module lies below both. Its other package is {@link io.raftkv.raft.tls}.
 */
@Internal
package io.raftkv.common;
