/** What the server and the commands share with the client: the version, a backup's catalog, and a diagnosis's report. */
@Internal
package io.raftkv.client.internal;

import io.raftkv.common.Internal;
