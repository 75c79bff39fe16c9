/** The output of {@code kvctl}. Start at {@link io.raftkv.client.ctl.format.OutputFormat}. */
package io.raftkv.client.ctl.format;
