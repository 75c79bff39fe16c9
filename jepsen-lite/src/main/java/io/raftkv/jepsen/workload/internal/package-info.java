/** The parts of {@link io.raftkv.jepsen.workload} that are not API. */
@Internal
package io.raftkv.jepsen.workload.internal;

import io.raftkv.common.Internal;
