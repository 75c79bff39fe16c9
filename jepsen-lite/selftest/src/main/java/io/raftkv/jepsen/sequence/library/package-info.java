/** The sequence {@code library}: a service that embeds {@code RaftServer}, with its clients, sessions and leader jobs. */
@Internal
@NullMarked
package io.raftkv.jepsen.sequence.library;

import io.raftkv.common.Internal;
import org.jspecify.annotations.NullMarked;
