/**
 * Sequences: random steps against real servers, with their own threads, sockets and files, in one JVM whose time is virtual. They run
 * the code that the deterministic simulation leaves out. This package has what all kinds share; {@code worker} starts them, and each
 * other sub-package is one kind.
 */
@Internal
@NullMarked
package io.raftkv.jepsen.sequence;

import io.raftkv.common.Internal;
import org.jspecify.annotations.NullMarked;
