/** The sequence of an operator who follows the manual, with one class of steps for each part of the manual. */
@Internal
@NullMarked
package io.raftkv.jepsen.sequence.operator;

import io.raftkv.common.Internal;
import org.jspecify.annotations.NullMarked;
