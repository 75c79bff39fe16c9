/** The parts of {@link io.raftkv.jepsen.node} that are not API. */
@Internal
package io.raftkv.jepsen.node.internal;

import io.raftkv.common.Internal;
