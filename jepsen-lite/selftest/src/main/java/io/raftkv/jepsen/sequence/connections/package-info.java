/**
 * Calls that end badly, after which the same connections are used again. Reading order: {@code ConnectionSequence},
 * {@code Client}, and the steps in {@code BadCalls}, {@code Limits} and {@code Certificates}.
 */
@Internal
@NullMarked
package io.raftkv.jepsen.sequence.connections;

import io.raftkv.common.Internal;
import org.jspecify.annotations.NullMarked;
