/** See {@link io.raftkv.jepsen.sequence.clients.ClientSequence}. */
@Internal
@NullMarked
package io.raftkv.jepsen.sequence.clients;

import io.raftkv.common.Internal;
import org.jspecify.annotations.NullMarked;
