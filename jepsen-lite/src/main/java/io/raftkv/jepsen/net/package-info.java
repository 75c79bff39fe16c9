/**
 * The {@link io.raftkv.jepsen.net.ProcessNetwork} between real servers: proxies on loopback, or network namespaces of Linux.
 */
@Internal
@NullMarked
package io.raftkv.jepsen.net;

import io.raftkv.common.Internal;
import org.jspecify.annotations.NullMarked;
