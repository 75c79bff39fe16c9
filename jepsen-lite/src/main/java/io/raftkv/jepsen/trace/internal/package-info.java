/** The parts of {@link io.raftkv.jepsen.trace} that are not API. */
@Internal
package io.raftkv.jepsen.trace.internal;

import io.raftkv.common.Internal;
