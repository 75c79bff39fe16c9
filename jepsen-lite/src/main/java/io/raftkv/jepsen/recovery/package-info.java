/** Do the servers serve again after the faults? One procedure answers that in every mode, through a probe for each. */
@Internal
@NullMarked
package io.raftkv.jepsen.recovery;

import io.raftkv.common.Internal;
import org.jspecify.annotations.NullMarked;
