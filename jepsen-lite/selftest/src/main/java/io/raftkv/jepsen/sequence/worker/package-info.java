/** Runs sequences in a second JVM, and turns their steps into the history and the findings of a run. */
@Internal
@NullMarked
package io.raftkv.jepsen.sequence.worker;

import io.raftkv.common.Internal;
import org.jspecify.annotations.NullMarked;
