/** The parts of {@link io.raftkv.jepsen.junit} that are not API. */
@Internal
package io.raftkv.jepsen.junit.internal;

import io.raftkv.common.Internal;
