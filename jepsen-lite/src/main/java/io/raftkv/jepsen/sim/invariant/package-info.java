/**
 * Checks of simulated servers that do not depend on the workload.
 */
@Internal
@NullMarked
package io.raftkv.jepsen.sim.invariant;

import io.raftkv.common.Internal;
import org.jspecify.annotations.NullMarked;
