/**
 * The {@link io.raftkv.server.store.OrderedStore} in memory, for simulations and tests. Like RocksDB without its
 * write-ahead log, it loses all writes since the last flush in a crash.
 */
package io.raftkv.server.store.memory;
