/** The subcommand {@code jepsen-lite lesson}. */
@Internal
package io.raftkv.jepsen.lesson.command;

import io.raftkv.common.Internal;
