/**
 * The API for tests of real servers with etcd's flags. Start with {@link io.raftkv.jepsen.process.ProcessWorld}. The packages
 * {@code real} and {@code etcd} implement it.
 */
@NullMarked
package io.raftkv.jepsen.process;

import org.jspecify.annotations.NullMarked;
