/** Parses the requests of {@code kvctl}, which look the same on the command line and in a transaction. */
@Internal
package io.raftkv.client.ctl.syntax;

import io.raftkv.common.Internal;
