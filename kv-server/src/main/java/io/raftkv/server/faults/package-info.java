/**
 * Faults for real servers, which the local cluster and jepsen-lite inject. A server's clock can be adjusted if it was started
 * with {@code --enable-fault-injection}. Its links can be cut and delayed by a {@link io.raftkv.server.faults.Proxy} in
 * another process.
 */
@NullMarked
package io.raftkv.server.faults;

import org.jspecify.annotations.NullMarked;
