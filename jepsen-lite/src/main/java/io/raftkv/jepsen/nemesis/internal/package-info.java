/** The parts of {@link io.raftkv.jepsen.nemesis} that are not API. */
@Internal
package io.raftkv.jepsen.nemesis.internal;

import io.raftkv.common.Internal;
