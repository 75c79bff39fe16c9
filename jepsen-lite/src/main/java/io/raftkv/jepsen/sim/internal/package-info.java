/** The parts of {@link io.raftkv.jepsen.sim} that are not API. */
@Internal
package io.raftkv.jepsen.sim.internal;

import io.raftkv.common.Internal;
