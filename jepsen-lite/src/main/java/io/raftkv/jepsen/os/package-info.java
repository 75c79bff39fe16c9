/**
 * Processes, files, ports and clocks of the operating system. Each run has a {@link io.raftkv.jepsen.os.TempDirectory}, which
 * cleans up at its end.
 */
@Internal
@NullMarked
package io.raftkv.jepsen.os;

import io.raftkv.common.Internal;
import org.jspecify.annotations.NullMarked;
