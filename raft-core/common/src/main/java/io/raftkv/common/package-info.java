/**
 * What the library, the client and the server share. The library and the client may not depend on each other, so this
 * module lies below both. Only its package {@link io.raftkv.raft.tls} is API.
 */
@Internal
package io.raftkv.common;
