/**
 * Servers with etcd's flags and API, including this project's. Start with {@link io.raftkv.jepsen.etcd.EtcdTarget}.
 */
@Internal
@NullMarked
package io.raftkv.jepsen.etcd;

import io.raftkv.common.Internal;
import org.jspecify.annotations.NullMarked;
