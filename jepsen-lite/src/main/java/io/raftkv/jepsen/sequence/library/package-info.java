/** See {@link io.raftkv.jepsen.sequence.library.LibrarySequence}. */
@Internal
@NullMarked
package io.raftkv.jepsen.sequence.library;

import io.raftkv.common.Internal;
import org.jspecify.annotations.NullMarked;
