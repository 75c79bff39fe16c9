/** See {@link io.raftkv.jepsen.sequence.operator.OperatorSequence}. */
@Internal
@NullMarked
package io.raftkv.jepsen.sequence.operator;

import io.raftkv.common.Internal;
import org.jspecify.annotations.NullMarked;
