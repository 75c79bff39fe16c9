/** The {@code jepsen-lite} command. */
@Internal
package io.raftkv.jepsen.command;

import io.raftkv.common.Internal;
