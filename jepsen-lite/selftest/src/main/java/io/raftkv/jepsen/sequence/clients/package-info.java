/** The sequence {@code clients}: the blocking parts of the client library, and the commands for data and users. */
@Internal
@NullMarked
package io.raftkv.jepsen.sequence.clients;

import io.raftkv.common.Internal;
import org.jspecify.annotations.NullMarked;
