/** The parts of {@link io.raftkv.jepsen.system} that are not API. */
@Internal
package io.raftkv.jepsen.system.internal;

import io.raftkv.common.Internal;
