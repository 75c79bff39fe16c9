/** See {@link io.raftkv.jepsen.sequence.connections.ConnectionSequence}. */
@Internal
@NullMarked
package io.raftkv.jepsen.sequence.connections;

import io.raftkv.common.Internal;
import org.jspecify.annotations.NullMarked;
