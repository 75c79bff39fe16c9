/** What all commands of {@code kvctl} share: their base class, global options and errors. */
@Internal
package io.raftkv.client.ctl.command;

import io.raftkv.common.Internal;
