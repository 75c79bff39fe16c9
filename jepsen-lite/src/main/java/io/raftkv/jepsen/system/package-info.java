/**
 * A system under test that a YAML file describes. {@link io.raftkv.jepsen.system.internal.SystemFile} reads the file, and a
 * {@link io.raftkv.jepsen.system.SystemClient} performs the operations. {@code SystemTarget} starts the servers.
 */
@NullMarked
package io.raftkv.jepsen.system;

import org.jspecify.annotations.NullMarked;
