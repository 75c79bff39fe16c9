/** The parts of {@link io.raftkv.jepsen.process} that are not API. */
@Internal
package io.raftkv.jepsen.process.internal;

import io.raftkv.common.Internal;
