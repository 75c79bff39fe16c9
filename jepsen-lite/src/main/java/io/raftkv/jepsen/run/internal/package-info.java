/** The parts of {@link io.raftkv.jepsen.run} that are not API. */
@Internal
package io.raftkv.jepsen.run.internal;

import io.raftkv.common.Internal;
