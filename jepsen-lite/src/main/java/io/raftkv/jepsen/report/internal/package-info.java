/** The parts of {@link io.raftkv.jepsen.report} that are not API. */
@Internal
package io.raftkv.jepsen.report.internal;

import io.raftkv.common.Internal;
