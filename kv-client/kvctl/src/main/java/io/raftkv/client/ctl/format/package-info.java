/** The output of {@code kvctl}. Start at {@link io.raftkv.client.ctl.format.OutputFormat}. */
@Internal
package io.raftkv.client.ctl.format;

import io.raftkv.common.Internal;
