/** The classes that drop, delay or add messages and ticks around the core. {@code Interceptors} lists them in order. */
@Internal
package io.raftkv.raft.internal.node.interceptor;

import io.raftkv.common.Internal;
