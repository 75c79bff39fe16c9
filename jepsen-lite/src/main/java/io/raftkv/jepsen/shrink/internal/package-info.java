/** The parts of {@link io.raftkv.jepsen.shrink} that are not API. */
@Internal
package io.raftkv.jepsen.shrink.internal;

import io.raftkv.common.Internal;
